import java.net.Socket;

/** Own prints a line. With a port, it first sends ApiVersions without kafka-clients. */
public class Own {
    public static void main(String[] args) throws Exception {
        if (args.length > 0) {
            try (Socket s = new Socket("127.0.0.1", Integer.parseInt(args[0]))) {
                s.getOutputStream().write(new byte[] {0, 0, 0, 11, 0, 18, 0, 0, 0, 0, 0, 1, 0, 1, 'x'});
                s.getInputStream().read();
            }
        }
        System.out.println("started");
    }
}
