package expenses;

import java.awt.*;
import java.awt.event.*;
import java.awt.image.BufferedImage;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import javax.swing.*;
import javax.swing.plaf.nimbus.NimbusLookAndFeel;

/** Shows the expense books of two members side by side. The data is in the folder "data". */
public final class Main implements BookPanel.Dialogs {
  private final JFrame frame = new JFrame("Club expenses");

  private Main() {}

  public static void main(String[] args) throws UnsupportedLookAndFeelException {
    try {
      if (GraphicsEnvironment.isHeadless()) {
        throw new AWTError("No display was found.");
      }
      UIManager.setLookAndFeel(new NimbusLookAndFeel());
      int port = Integer.getInteger("port", 4710);
      try (Devices devices = Devices.open(Path.of("data"), port, Main::showRecoveryLink)) {
        CompletableFuture.completedFuture(devices)
            .thenComposeAsync(all -> new Main().showWindow(all), EventQueue::invokeLater)
            .join();
      }
    } catch (AWTError | UnsatisfiedLinkError e) {
      System.err.println(
          "A window needs a display, and a JDK that is not headless. " + e.getMessage());
      System.exit(1);
    } catch (RuntimeException e) {
      System.err.println("The expense book cannot run. " + Messages.describe(e));
      System.exit(1);
    }
  }

  /** Blocks until the user has confirmed, because Pleach cannot show the link again. */
  private static void showRecoveryLink(String link) {
    Runnable dialog =
        () -> {
          JTextArea text = new JTextArea(link);
          text.setFont(new Font(Font.MONOSPACED, Font.PLAIN, 20));
          text.setEditable(false);
          Object[] message = {
            "Alice needs this link if she loses her device. Copy the link onto paper.",
            text,
            "The link has only letters and the digits 2 to 7, and never 0, 1, 8 or 9.",
            "Spaces, line breaks and capital letters make no difference."
          };
          int answer =
              JOptionPane.showConfirmDialog(
                  null, message, "Recovery link", JOptionPane.OK_CANCEL_OPTION);
          if (answer != JOptionPane.OK_OPTION) {
            throw new RefusalException(
                "The recovery link was not saved. Start again for a new link.");
          }
        };
    CompletableFuture.runAsync(dialog, EventQueue::invokeLater).join();
  }

  /** Returns a future that completes when the window is closed and its writes have ended. */
  private CompletableFuture<Void> showWindow(Devices devices) {
    BookPanel alice = new BookPanel("Alice", new ExpenseBook(devices.alice()), this);
    BookPanel bob = new BookPanel("Bob", new ExpenseBook(devices.bob()), this);
    CompletableFuture<Void> closed = new CompletableFuture<>();
    frame.addWindowListener(
        new WindowAdapter() {
          @Override
          public void windowClosed(WindowEvent event) {
            closed.complete(null);
          }
        });
    frame.setDefaultCloseOperation(JFrame.DISPOSE_ON_CLOSE);
    frame.setLayout(new GridLayout(1, 2));
    frame.add(alice);
    frame.add(bob);
    frame.pack();
    frame.setMinimumSize(frame.getSize());
    frame.setVisible(true);
    return closed.thenCompose(any -> CompletableFuture.allOf(alice.stop(), bob.stop()));
  }

  @Override
  public Optional<Path> chooseFile() {
    FileDialog dialog = new FileDialog(frame, "Choose a photo of the receipt");
    dialog.setVisible(true);
    return Optional.ofNullable(dialog.getFile()).map(name -> Path.of(dialog.getDirectory(), name));
  }

  @Override
  public void showImage(BufferedImage image) {
    int height = Math.min(image.getHeight(), 600);
    Icon icon = new ImageIcon(image.getScaledInstance(-1, height, Image.SCALE_FAST));
    JOptionPane.showMessageDialog(frame, icon, "Receipt", JOptionPane.PLAIN_MESSAGE);
  }
}
