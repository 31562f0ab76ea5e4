import java.math.BigDecimal;
import java.sql.*;
import java.util.*;

/** Prints what a reporting tool asks through the JDBC driver, one line for each result. */
public class Report {
  public static void main(String[] arguments) throws SQLException {
    try (Connection connection = DriverManager.getConnection(arguments[0])) {
      DatabaseMetaData meta = connection.getMetaData();
      String catalog = connection.getCatalog();
      print(meta.getSchemas(null, "public"), "TABLE_SCHEM");
      print(meta.getTables(catalog, "public", "%", new String[] {"TABLE"}), "TABLE_NAME");
      print(meta.getColumns(catalog, "public", "orders", "%"), "COLUMN_NAME", "TYPE_NAME", "IS_NULLABLE");
      print(meta.getPrimaryKeys(catalog, "public", "orders"), "COLUMN_NAME");
      print(meta.getIndexInfo(catalog, "public", "orders", false, false), "COLUMN_NAME");
      System.out.println(meta.getTypeInfo().next() + " " + connection.isValid(0));

      // The driver prepares it at the fifth execution, and then asks for binary results.
      PreparedStatement statement = connection.prepareStatement(
          "select total, placed, count(*) over () as n from shop.\"public\".\"orders\""
              + " where customer = ? and total > ? and placed > ? limit ?");
      for (int turn = 0; turn < 10; turn++) {
        statement.setString(1, "grace");
        statement.setBigDecimal(2, BigDecimal.valueOf(turn, 1));
        statement.setTimestamp(3, Timestamp.valueOf("2020-01-01 00:00:00"));
        statement.setInt(4, 5);
        print(statement.executeQuery(), "total", "placed", "n");
      }
      ResultSetMetaData columns = connection.prepareStatement("select total from orders where customer = ?").getMetaData();
      System.out.println(columns.getColumnTypeName(1) + " " + columns.getPrecision(1) + " " + columns.getScale(1));

      connection.setAutoCommit(false);
      connection.setReadOnly(true);
      Statement pages = connection.createStatement();
      pages.setFetchSize(2);
      print(pages.executeQuery("select key from orders order by key"), "key");
      try {
        pages.executeUpdate("update orders set total = 0");
      } catch (SQLException error) {
        System.out.println(error.getSQLState());
      }
      connection.rollback();
    }
  }

  static void print(ResultSet rows, String... names) throws SQLException {
    List<String> cells = new ArrayList<>();
    while (rows.next()) for (String name : names) cells.add(String.valueOf(rows.getObject(name)));
    System.out.println(String.join(" ", cells));
  }
}
