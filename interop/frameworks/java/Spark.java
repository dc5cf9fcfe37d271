import java.nio.file.Files;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.streaming.Trigger;

/** Spark ADDR NAME counts the records in NAME-in, and then copies them to NAME-out in micro-batches. */
public class Spark {
    public static void main(String[] args) throws Exception {
        String addr = args[0], name = args[1];
        SparkSession spark = SparkSession.builder().appName(name).master("local[2]")
            .config("spark.ui.enabled", false).config("spark.driver.host", "127.0.0.1").config("spark.testing.memory", 1 << 29)
            .config("spark.sql.warehouse.dir", Files.createTempDirectory("warehouse").toString()).getOrCreate();
        spark.sparkContext().setLogLevel("INFO");
        long count = spark.read().format("kafka").option("kafka.bootstrap.servers", addr).option("subscribe", name + "-in").load().count();
        System.out.println("counted " + count);
        spark.readStream().format("kafka").option("kafka.bootstrap.servers", addr).option("subscribe", name + "-in")
            .option("startingOffsets", "earliest").load().select("key", "value")
            .writeStream().format("kafka").option("kafka.bootstrap.servers", addr).option("topic", name + "-out")
            .option("checkpointLocation", Files.createTempDirectory("checkpoint").toString())
            .trigger(Trigger.ProcessingTime("10 seconds")).start().awaitTermination();
    }
}
