import type { Appliance } from '../../image/qemu/appliance.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { until } from '../lib/wait.ts'
import { BOOT_MS } from './emulated-machine.ts'

/** Selects Rescue in the ISO's menu, and repeats a command on the serial console until its output matches. */
export async function inRescueShell(appliance: Appliance, command: string, output: RegExp): Promise<void> {
  try {
    await appliance.waitForSerial(/Rescue: a root shell/, BOOT_MS)
    // The third entry: two down.
    await appliance.type('\x1b[B\x1b[B\r')
    await appliance.waitForSerial(/LimiQuantix rescue/, BOOT_MS)
    const hasResponded = async () => {
      await appliance.type(`${command}\r`)
      return output.test(await appliance.console())
    }
    await until(`the shell prints ${output}`, hasResponded, { deadlineMs: 120_000, everyMs: 5000 })
  } finally {
    saveArtifact('rescue-serial.log', await appliance.console())
  }
}
