import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { EMULATOR } from '../../image/paths.ts'
import { type Medium, mediumArguments } from '../../image/qemu/arguments.ts'
import { program } from '../../image/qemu/program.ts'
import { Qmp } from '../../image/qemu/qmp.ts'
import { until } from '../lib/wait.ts'
import { machineDirectory } from './machine.ts'
import { isoAs } from './medium-install.ts'

const START_MS = 60_000
/** The text on the screen of a VGA adapter: 25 rows of 80 characters, each followed by its colour. */
const [SCREEN, SCREEN_BYTES] = [0xb8000, 25 * 80 * 2]

/** A common obstacle for new users: a virtual machine starts in BIOS mode unless they change that. */
it.each<Medium['as']>(['cd', 'usb'])(
  'in BIOS mode the medium, as %s, shows what to do',
  async as => {
    const dir = await machineDirectory(`bios-${as}`)
    const [monitor, memory] = [join(dir, 'qmp.sock'), join(dir, 'screen')]
    await program(
      EMULATOR,
      [
        ...['-nodefaults', '-display', 'none', '-vga', 'std', '-machine', 'q35', '-m', '256'],
        ...mediumArguments(await isoAs(as, dir)),
        ...['-qmp', `unix:${monitor},server=on,wait=off`, '-pidfile', join(dir, 'pid'), '-daemonize'],
      ],
      START_MS,
    )
    await using qmp = await Qmp.connect(monitor)
    try {
      const shown = async () => {
        await qmp.execute('pmemsave', { val: SCREEN, size: SCREEN_BYTES, filename: memory })
        return Buffer.from((await readFile(memory)).filter((_, index) => index % 2 === 0)).toString('latin1')
      }
      await until('it says what to do', async () => /Switch its firmware .* to UEFI\./.test(await shown()), {
        deadlineMs: START_MS,
        everyMs: 500,
      })
      expect(await shown()).toContain('LimiQuantix starts by UEFI, and this machine has started in BIOS mode.')
    } finally {
      await qmp.execute('quit').catch(() => {})
    }
  },
  900_000,
)
