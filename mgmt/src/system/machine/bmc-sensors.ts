import { existsSync } from 'node:fs'
import { runOutside } from '../systemd/run-outside.ts'
import { type BmcReading, parseBmcSensors } from './bmc-sensors.parse.ts'

/** A BMC needs several requests for each sensor, over a slow interface. */
const TIMEOUT_MS = 120_000

/** The sensors of this host's own BMC; empty when it has none. Throws when the BMC does not respond. */
export async function readBmcSensors(): Promise<BmcReading[]> {
  // The device policy of the service makes /dev/ipmi0 look absent.
  if (!existsSync('/sys/class/ipmi/ipmi0')) return []
  const { stdout } = await runOutside('ipmitool', ['-I', 'open', 'sdr', 'elist'], { timeoutMs: TIMEOUT_MS })
  return parseBmcSensors(stdout)
}
