package smoke;

/** A message about an order. Spring converts the text of a message with {@link #valueOf}. */
public record OrderEvent(String orderId, int number) {

    public static OrderEvent valueOf(String text) {
        String[] field = text.split(" ", 2);
        return new OrderEvent(field[0], Integer.parseInt(field[1]));
    }

    String text() {
        return orderId + " " + number;
    }
}
