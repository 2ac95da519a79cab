import { pollUntil } from '../../core/lib/retry.ts'
import type { BackupContext } from '../backup/backup.context.ts'
import type { BootTestResult } from '../backup/backup.port.ts'
import type { IncomingDriver } from './incoming.driver.ts'
import type { IsolatedTest } from './incoming.port.ts'

/** How long the firmware gets at least, however short the test is. UEFI is slower, but says when it has given up. */
const FIRMWARE_SECONDS = { bios: 90, uefi: 300 }

/** Makes a test say what was seen of a guest without an agent. One that never left its firmware has failed. */
export function withBootStage(context: BackupContext, host: IncomingDriver, test: IsolatedTest): IsolatedTest {
  const { core, driver } = context
  let vmId = ''
  let hasLoader = false
  const readBytes = async () => (await driver.samples()).find(({ id }) => id === vmId)?.diskReadBytes ?? 0
  const isDecided = async () => {
    const stage = await host.bootStage(context.require(vmId), readBytes)
    hasLoader = stage === 'loader'
    return stage !== 'firmware' || test.end.aborted
  }

  const judge = async (result: BootTestResult): Promise<BootTestResult> => {
    const forMs = 1000 * (FIRMWARE_SECONDS[context.require(vmId).config.firmware] - result.seconds)
    if (!hasLoader) await pollUntil(isDecided, { everyMs: 1_000, forMs, signal: core.workers.signal })
    const screenshot = await driver.screenshot(vmId).catch(() => result.screenshot)
    if (hasLoader) return { ...result, screenshot, message: `The firmware started a boot loader. ${result.message}` }
    const message = test.end.aborted
      ? 'The test was ended before the VM had left its firmware.'
      : 'The VM never left its firmware, which found no boot loader. Check the screenshot, its disk bus, and the path of its boot loader.'
    return { ...result, screenshot, status: 'failed', message }
  }

  return {
    ...test,
    onCreated(id) {
      vmId = id
      test.onCreated(id)
    },
    onResult: async result => await test.onResult(result.status === 'unconfirmed' ? await judge(result) : result),
  }
}
