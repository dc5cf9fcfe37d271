import java.util.Arrays;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** A producer for the tests: ADDR TOPIC SECURITY COUNT SIZE. It sends its last record in a shutdown hook. */
public class Client {
    public static void main(String[] args) throws Exception {
        String topic = args[1], security = args[2];
        int count = Integer.parseInt(args[3]), size = Integer.parseInt(args[4]);
        Properties p = new Properties();
        p.put("bootstrap.servers", args[0]);
        p.put("max.block.ms", "90000");
        p.put("security.protocol", security.equals("plain") || security.equals("refused") ? "PLAINTEXT" : security.equals("sasl") ? "SASL_SSL" : "SSL");
        p.put("ssl.truststore.type", "PEM");
        p.put("ssl.truststore.location", security.equals("distrust") ? "other.pem" : "ca.pem");
        p.put("sasl.mechanism", "PLAIN");
        p.put("sasl.jaas.config", "org.apache.kafka.common.security.plain.PlainLoginModule required username=alice password=\"alice-password\";");
        if (security.equals("mutual")) {
            p.put("ssl.keystore.type", "PEM");
            p.put("ssl.keystore.location", "client.pem");
        }
        KafkaProducer<byte[], byte[]> producer = new KafkaProducer<>(p, new ByteArraySerializer(), new ByteArraySerializer());
        while (security.equals("refused")) {
            if (producer.metrics().entrySet().stream().anyMatch(m -> m.getKey().name().equals("connection-close-total") && (double) m.getValue().metricValue() > 0)) {
                System.exit(1);
            }
            Thread.sleep(20);
        }
        producer.send(record(topic, 0, size)).get();
        long began = System.nanoTime();
        for (int i = 1; i < count - 1; i++) {
            producer.send(record(topic, i, size));
        }
        producer.flush();
        System.out.println((System.nanoTime() - began) / 1e9);
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            producer.send(record(topic, count - 1, size));
            producer.close();
        }));
    }

    static ProducerRecord<byte[], byte[]> record(String topic, int i, int size) {
        byte[] number = Integer.toString(i).getBytes(), value = Arrays.copyOf(number, size);
        Arrays.fill(value, number.length, size, (byte) ' ');
        return new ProducerRecord<>(topic, value);
    }
}
