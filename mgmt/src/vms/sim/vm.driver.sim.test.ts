import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { simLayerTool } from '../../storage/driver/layer.sim.ts'
import { snapshotContract } from '../snapshots/snapshots.contract.ts'
import { vmContract } from '../vm.contract.ts'
import { SERIAL_MARKER } from './serial.ts'
import { createSimVmDriver } from './vm.driver.sim.ts'

const make = async () => {
  const directory = await mkdtemp(join(tmpdir(), 'lqx-sim-vms-'))
  return {
    driver: createSimVmDriver({ delayMs: 5 }),
    async makeDisk(name: string) {
      await writeFile(join(directory, name), '')
      return join(directory, name)
    },
    async makeOverlay(name: string, base: string) {
      await simLayerTool().create(join(directory, name), { path: base, format: 'qcow2' }, 1024)
      return join(directory, name)
    },
    serialMarker: SERIAL_MARKER,
    cleanUp: () => rm(directory, { recursive: true }),
  }
}

vmContract('simulator', make)
snapshotContract('simulator', make)
