package expenses;

import java.awt.*;
import javax.swing.*;
import javax.swing.table.*;

/** Creates and arranges the components of a {@link BookPanel}. */
abstract class BookLayout extends JPanel {
  final JCheckBox offline = new JCheckBox("Offline");
  final JTextField link = new JTextField(10);
  final JButton invite = new JButton("Invite Bob");
  final JButton join = new JButton("Join");
  final JTable table = new JTable();
  final JTextField title = new JTextField(12);
  final JTextField amount = new JTextField(5);
  final JButton add = new JButton("Add");
  final JButton change = new JButton("Change");
  final JButton attach = new JButton("Attach receipt");
  final JButton showReceipt = new JButton("Show receipt");
  final JButton approve = new JButton("Approve");
  final JButton undo = new JButton("Undo");
  final JPanel choices = new JPanel(new GridLayout(0, 2));
  final JTextArea status = wrappingLabel(Color.DARK_GRAY);
  final JTextArea error = wrappingLabel(Color.RED.darker());

  final DefaultTableModel cells =
      new DefaultTableModel(new String[] {"For", "Paid by", "Amount", "Receipt", "State"}, 0);

  BookLayout(String member) {
    super(new BorderLayout(0, 6));
    setBorder(BorderFactory.createTitledBorder(member + "'s device"));
    table.setModel(cells);
    table.setRowHeight(24);
    table.setSelectionMode(ListSelectionModel.SINGLE_SELECTION);
    table.setDefaultEditor(Object.class, null);
    table.setDefaultRenderer(Object.class, plainText(JLabel.LEFT));
    table.getColumn("Amount").setCellRenderer(plainText(JLabel.RIGHT));
    table.getColumn("For").setPreferredWidth(150);
    table.setPreferredScrollableViewportSize(new Dimension(450, 140));
    add.setMultiClickThreshhold(500); // A double click adds one expense.

    Box bottom = Box.createVerticalBox();
    bottom.add(choices);
    bottom.add(row(new JLabel("For"), title, new JLabel("Amount"), amount, add, change));
    bottom.add(row(attach, showReceipt, approve, Box.createHorizontalGlue(), undo));
    bottom.add(status);
    bottom.add(error);
    add(row(new JLabel("Invite link"), link, invite, join, offline), BorderLayout.NORTH);
    add(new JScrollPane(table), BorderLayout.CENTER);
    add(bottom, BorderLayout.SOUTH);
  }

  private static Box row(Component... components) {
    Box row = Box.createHorizontalBox();
    for (Component component : components) {
      row.add(Box.createHorizontalStrut(4));
      row.add(component);
    }
    return row;
  }

  /** Returns a renderer that never interprets a member's text as HTML. */
  private static TableCellRenderer plainText(int alignment) {
    DefaultTableCellRenderer renderer = new DefaultTableCellRenderer();
    renderer.putClientProperty("html.disable", true);
    renderer.setHorizontalAlignment(alignment);
    return renderer;
  }

  private static JTextArea wrappingLabel(Color color) {
    JTextArea label = new JTextArea(2, 0);
    label.setEditable(false);
    label.setFocusable(false);
    label.setLineWrap(true);
    label.setWrapStyleWord(true);
    label.setForeground(color);
    label.setBackground(new Color(UIManager.getColor("control").getRGB()));
    label.setBorder(BorderFactory.createEmptyBorder(4, 4, 0, 4));
    return label;
  }
}
