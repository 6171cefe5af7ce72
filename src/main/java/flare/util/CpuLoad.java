package flare.util;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** Reports the CPU load of the machine, or of the container if it has a CPU limit. */
public final class CpuLoad {

    private static final double SATURATED = 0.8;

    private CpuLoad() {}

    /** Returns true if the CPUs were almost always busy since any code in this JVM last asked for their load. */
    public static boolean isSaturated() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getCpuLoad() > SATURATED;
    }
}
