import { describe, expect, it } from 'vitest'
import { argumentsIn } from '../../../mgmt/src/host/workarounds/kernel-arguments.rules.ts'
import type { StageContext } from '../context.ts'
import { workaroundRequests } from '../workarounds.ts'

export const WORKAROUNDS = {
  arguments: ['pci=noaer'],
  moduleOptions: ['e1000e.copybreak=128'],
  blockedModules: ['i2c_i801'],
}

/** Needs a spare e1000e, and reboots once. */
export function workaroundsStage(context: StageContext): void {
  describe('hardware workarounds', () => {
    const { tune, kernel, setKernel, decide, reboot } = workaroundRequests(context)
    const spare = () => context.run('ls /sys/bus/pci/drivers/e1000e/*/net')
    const expectTuned = async () => {
      expect(await context.run(`ethtool -k ${await spare()}`)).toContain('tcp-segmentation-offload: off')
      expect(await context.run(`ethtool -g ${await spare()}`)).toMatch(/Current hardware settings:\s+RX:\s+1024/)
    }

    it('change an offload and a ring of an interface', async () => {
      expect(await tune({ name: await spare(), tso: false, rxRing: 1024 })).toMatchObject({ status: 202 })
      await decide('confirm')
      await expectTuned()
    }, 600_000)

    it('boot with a kernel argument, a module option and a blocked module', async () => {
      expect(await context.run('ls /sys/module')).toContain('i2c_i801')
      expect((await setKernel(WORKAROUNDS)).body).toMatchObject({ state: { nextBoot: WORKAROUNDS } })
      await reboot()
      await decide('confirm')
      expect(argumentsIn(await context.run('cat /proc/cmdline'))).toEqual(WORKAROUNDS.arguments)
      expect(await context.run('cat /sys/module/e1000e/parameters/copybreak')).toBe('128')
      expect(await context.run('ls /sys/module')).not.toContain('i2c_i801')
      expect(await kernel()).toMatchObject({ config: WORKAROUNDS, state: { pending: null, problems: [] } })
      await expectTuned()
    }, 1_200_000)
  })
}
