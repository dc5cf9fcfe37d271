import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;

/** Runs the questions on the tables in the working directory, like ask.py. */
public class Ask {
    public static void main(String[] args) throws Exception {
        SparkSession spark = SparkSession.builder().master(args[0])
            .config("spark.driver.host", "127.0.0.1").config("spark.driver.bindAddress", "127.0.0.1")
            .config("spark.ui.enabled", "false").config("spark.executor.memory", "512m")
            .config("spark.sql.shuffle.partitions", "4").config("spark.sql.session.timeZone", "UTC").getOrCreate();
        Path queries = Path.of(args[1]);
        for (String statement : Files.readString(queries.resolve("views/spark.sql")).split(";\n")) {
            spark.sql(statement);
        }
        ObjectMapper json = new ObjectMapper();
        for (int i = 2; i < args.length; i++) {
            List<List<Object>> rows = new ArrayList<>();
            for (Row row : spark.sql(Files.readString(queries.resolve(args[i] + ".sql"))).collectAsList()) {
                List<Object> values = new ArrayList<>();
                for (int column = 0; column < row.size(); column++) {
                    Object value = row.get(column);
                    values.add(value instanceof Timestamp at ? at.toString().substring(0, 19) : value);
                }
                rows.add(values);
            }
            System.out.println(json.writeValueAsString(Map.of("question", args[i], "rows", rows)));
        }
        spark.stop();
    }
}
