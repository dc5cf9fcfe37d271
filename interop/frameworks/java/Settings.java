import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Settings CLASS... prints each class with each name that it accepts: those of its ConfigDefs, its options of Flink, the
 * texts of an object of Scala, and its public methods.
 */
public class Settings {
    public static void main(String[] args) throws Exception {
        for (String name : args) {
            Class<?> type = Class.forName(name);
            Object self = name.endsWith("$") ? type.getField("MODULE$").get(null) : null;
            for (Field field : type.getDeclaredFields()) {
                if (self != null || Modifier.isStatic(field.getModifiers())) {
                    field.setAccessible(true);
                    print(name, field.get(self));
                }
            }
            for (Method method : type.getDeclaredMethods()) {
                Class<?>[] parameters = method.getParameterTypes();
                boolean defines = Modifier.isStatic(method.getModifiers()) && method.getReturnType() == ConfigDef.class;
                method.setAccessible(true);
                if (defines && parameters.length == 0) {
                    print(name, method.invoke(null));
                } else if (defines && parameters[0].getSimpleName().equals("Crypto")) { // of the workers of Connect
                    print(name, method.invoke(null, parameters[0].getField("SYSTEM").get(null)));
                } else if (Modifier.isPublic(method.getModifiers())) {
                    System.out.println(name + " " + method.getName());
                }
            }
        }
    }

    static void print(String type, Object value) throws Exception {
        if (value instanceof ConfigDef definition) {
            definition.names().forEach(name -> System.out.println(type + " " + name));
        } else if (value instanceof String text && type.endsWith("$")) {
            System.out.println(type + " " + text);
        } else if (value != null && value.getClass().getSimpleName().equals("ConfigOption")) {
            System.out.println(type + " " + value.getClass().getMethod("key").invoke(value));
        }
    }
}
