package org.apache.kafka.common.utils;

/** The file sink of Connect 3.9 needs this class, which the clients of 4.4 no longer have in this package. */
public class AppInfoParser {
    public static String getVersion() {
        return "3.9.1";
    }
}
