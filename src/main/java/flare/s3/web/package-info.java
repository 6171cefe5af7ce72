/** Static websites: a bucket's website configuration, and the responses to requests for its website. */
@NullMarked
package flare.s3.web;

import org.jspecify.annotations.NullMarked;
