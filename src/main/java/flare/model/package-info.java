/** Value types of the domain: names, ids and records. They depend only on the JDK, and any package may use them. */
@NullMarked
package flare.model;

import org.jspecify.annotations.NullMarked;
