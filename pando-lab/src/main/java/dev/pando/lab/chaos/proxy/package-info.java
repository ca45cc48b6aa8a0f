/** {@link dev.pando.lab.chaos.proxy.FaultProxy} injects network faults where network namespaces are unavailable. */
@NullMarked
package dev.pando.lab.chaos.proxy;

import org.jspecify.annotations.NullMarked;
