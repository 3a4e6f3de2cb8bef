package dev.pleach.test.year;

import dev.pleach.test.year.NotesApp.SaveLabel;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks the labels "in the folder" and "saved" of devices that sync through a cloud drive. A write
 * cannot be saved until its device has been online, then another device, and then its device again.
 */
final class FolderLabels {
  /** The last step that the connections have made possible for a write. */
  private enum Step {
    WRITTEN,
    UPLOADED,
    READ,
    REPORTED
  }

  private record Write(Operation operation, Step step) {}

  private final Map<Device<NotesApp>, Write> lastWrites = new HashMap<>();

  /** Records the last acknowledged write of a device, while a group of devices is online. */
  void recordWrites(Device<NotesApp> device, List<Device<NotesApp>> online) {
    Write known = lastWrites.get(device);
    device.copy.unsent.stream()
        .filter(operation -> operation.state == Operation.State.ACKNOWLEDGED)
        .filter(operation -> !operation.couldHaveLeft)
        .filter(operation -> known == null || operation.index > known.operation.index)
        .forEach(operation -> lastWrites.put(device, new Write(operation, Step.WRITTEN)));
    recordOnline(online);
  }

  /** Records that the sync tools of a group of devices reach the cloud at the same time. */
  void recordOnline(List<Device<NotesApp>> online) {
    lastWrites.replaceAll(
        (device, write) -> new Write(write.operation, advance(write.step, device, online)));
  }

  private static Step advance(Step from, Device<NotesApp> writer, List<Device<NotesApp>> online) {
    Step step = from;
    if (step == Step.WRITTEN && online.contains(writer)) {
      step = Step.UPLOADED;
    }
    if (step == Step.UPLOADED && online.stream().anyMatch(other -> !other.equals(writer))) {
      step = Step.READ;
    }
    return step == Step.READ && online.contains(writer) ? Step.REPORTED : step;
  }

  /** Forgets the writes of a device that is reset or restored. */
  void forget(Device<NotesApp> device) {
    lastWrites.remove(device);
  }

  /** Checks devices that have had time to write to their copies of the folder. */
  List<Finding> compare(List<Device<NotesApp>> devices) {
    List<Finding> found = new ArrayList<>();
    for (Device<NotesApp> device : devices) {
      SaveLabel label = device.app.saveLabel();
      Write write = lastWrites.get(device);
      if (label == SaveLabel.SAVING) {
        String detail = "neither saved nor in the folder: " + device.app.statusBar();
        found.add(new Finding(Symptom.NOT_SAVED, device.toString(), detail));
      } else if (label == SaveLabel.SAVED && write != null && write.step != Step.REPORTED) {
        String detail = "no other device can have reported the write: " + write;
        found.add(new Finding(Symptom.FALSE_SAVED, device.toString(), detail));
      }
    }
    return found;
  }
}
