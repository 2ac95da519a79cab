import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, it, vi } from 'vitest'
import { componentHealthReader } from '../../host/hardware/component-health.service.ts'
import type { ComponentDriver } from '../../host/hardware/inventory.driver.ts'
import { parseBmcSensors } from '../../system/machine/bmc-sensors.parse.ts'
import { readMemoryErrors } from '../../system/machine/edac.ts'
import { componentProblems } from './components.rules.ts'

function alertsOf(driver: Partial<ComponentDriver>) {
  const none = async () => []
  const hosts = { hostIds: () => ['id'], hostName: () => 'alpha' }
  const read = componentHealthReader({ bmcSensors: none, memoryErrors: none, raidDisks: none, ...driver }, hosts)
  return async () =>
    componentProblems({ id: 'id', name: 'alpha' }, await read('id')).map(
      ({ severity, title }) => `${severity}: ${title}`,
    )
}

const SENSORS = `
Inlet Temp       | 04h | ok  |  7.1 | 21 degrees C
Exhaust Temp     | 05h | unc |  7.1 | 72 degrees C
FAN1             | 41h | lcr | 29.1 | 0 RPM
FAN2             | 42h | ns  | 29.2 | No Reading
Fan Redundancy   | 75h | ok  |  7.1 | Fully Redundant
Fan 3            | 43h | ok  | 29.3 | Predictive Failure Deasserted
Status           | 85h | ok  | 10.1 | Presence detected
Status           | 86h | ok  | 10.2 | Presence detected, Power Supply AC lost
PS Redundancy    | 77h | ok  |  7.1 | Redundancy Lost
PS1 PG Fail      | 0Ch | ok  |  7.1 | State Deasserted
Drive 3          | A3h | ok  |  7.1 | Drive Present, Drive Fault
`

it('reports the faults among the sensors of a BMC, and keeps them while it does not respond', async () => {
  const bmcSensors = vi.fn().mockResolvedValueOnce(parseBmcSensors(SENSORS)).mockRejectedValue(new Error('timed out'))
  const alerts = alertsOf({ bmcSensors })
  const faults = [
    'warning: Temperature problem on alpha: Exhaust Temp',
    'critical: Fan problem on alpha: FAN1',
    'critical: Power supply problem on alpha: Status (power supply 2)',
    'warning: Power supply problem on alpha: PS Redundancy',
    'critical: Disk problem on alpha: Drive 3',
  ]
  expect(await alerts()).toEqual(faults)
  const later = performance.now() + 300_000
  using _clock = vi.spyOn(performance, 'now').mockReturnValue(later)
  expect(await alerts()).toEqual([...faults, 'warning: The BMC sensors of alpha cannot be read'])
})

it('reports many corrected memory errors, and any uncorrected one', async () => {
  await using sysfs = await mkdtempDisposable(join(tmpdir(), 'lqx-edac-'))
  const files = {
    'mc0/dimm0/dimm_ce_count': 2,
    'mc0/dimm1/dimm_label': 'CPU_SrcID#0_MC#0_Chan#1_DIMM#0',
    'mc0/dimm1/dimm_ce_count': 400,
    'mc1/rank0/dimm_ue_count': 1,
    'mc1/ue_noinfo_count': 1,
  }
  for (const [file, value] of Object.entries(files)) {
    await mkdir(dirname(join(sysfs.path, file)), { recursive: true })
    await writeFile(join(sysfs.path, file), `${value}\n`)
  }
  expect(await alertsOf({ memoryErrors: () => readMemoryErrors(sysfs.path) })()).toEqual([
    'warning: Memory errors on alpha: CPU_SrcID#0_MC#0_Chan#1_DIMM#0',
    'critical: Memory errors on alpha: mc1 rank0',
    'critical: Memory errors on alpha: mc1, unknown module',
  ])
})
