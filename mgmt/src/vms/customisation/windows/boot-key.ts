import { pollUntil } from '../../../core/lib/retry.ts'
import type { VmContext } from '../../vm.context.ts'

/** Firmware can take minutes on an emulated CPU, or with much memory. */
const FIRMWARE_MS = 5 * 60_000
/** The prompt waits for a few seconds. */
const KEY_MS = 1000

/**
 * Under UEFI, Microsoft's ISOs only boot if a key is pressed at their prompt. This presses one for a Windows VM that has
 * just started, unless a disk has data: Setup must not begin again on an installed system.
 */
export function pressBootKeys(context: Pick<VmContext, 'core' | 'driver' | 'observer' | 'own' | 'follow'>): void {
  const { core, observer } = context
  const driver = context.driver.windowsSetup
  const mayBePrompting = (id: string) => {
    const { power, live, startedAt } = observer.get(id) ?? {}
    if (power !== 'running' || live?.guestType !== 'windows' || context.own(id) === undefined) return false
    const bootsCd = live.firmware === 'uefi' && live.cdromPath !== null && live.bootOrder.includes('cdrom')
    return bootsCd && Date.now() - (startedAt ?? 0) < FIRMWARE_MS
  }
  const worker = core.workers.addKeyed('windows-boot-key', {
    title: 'Pressing a key for Windows ISOs to boot',
    mayHang: true,
    async run(id, { signal }) {
      const { live, startedAt } = observer.get(id) ?? {}
      const isDue = () => mayBePrompting(id) && observer.get(id)?.startedAt === startedAt
      for (const disk of live?.disks ?? []) if (!isDue() || !(await driver.isBlank(disk, signal))) return
      try {
        await pollUntil(async () => !isDue() || !(await driver.pressBootKey(id)), { everyMs: KEY_MS, signal })
      } catch (error) {
        // The VM may have been stopped or paused at that moment.
        if ((await observer.refresh(id))?.power === 'running') throw error
      }
    },
  })
  context.follow(id => mayBePrompting(id) && worker.wake(id))
}
