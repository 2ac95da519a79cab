import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { assessExport } from '../../automation/rvtools/read.ts'
import { summarise } from '../../mgmt/src/vmware/assessment/summary.rules.ts'
import { demoInventory } from '../../mgmt/src/vmware/sources/estate.sim.ts'
import { inRepo } from '../lib/paths.ts'
import { type Cells, rvtoolsSheets, workbookOf } from '../lib/vmware/rvtools.ts'
import { startVspherePeer } from '../lib/vsphere/peer.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const VMS = sized(5_000, 300)
const CPU_TIME = { goal: '≤ 15 s', unit: 's' }

async function ofSource(): Promise<Figure[]> {
  const peer = await startVspherePeer()
  try {
    await peer.addVm({ name: 'web', disks: [2 ** 20, 2 ** 20], addresses: ['192.0.2.7/24'], power: 'on' })
    peer.faults.vmCopies = VMS
    const env = { ...process.env, SOURCE: JSON.stringify(peer.config) }
    const { stdout } = await promisify(execFile)(process.execPath, [inRepo('tests/bench/assessment.child.ts')], { env })
    const { vms, seconds, stallMs } = JSON.parse(stdout)
    if (vms < VMS) throw new Error(`only ${vms} of ${VMS} VMs were listed`)
    const what = `assessment of ${vms} VMs`
    const note = 'CPU time of the service for the inventory, the summary, the mapping and all pages of VMs'
    const stall = { goal: '≤ 100 ms', unit: 'ms', note: 'CPU time between two turns of its event loop' }
    return [
      figure({ ...CPU_TIME, key: 'assessmentS', what, note }, seconds, { atMost: 15 }),
      figure({ ...stall, key: 'assessmentStallMs', what: `${what}: longest stall` }, stallMs, { atMost: 100 }),
    ]
  } finally {
    await peer.close()
  }
}

/** Most columns of an export are not needed, but have to be read. */
const widened = (rows: Cells, columns: number): Cells =>
  rows.map(row => Array.from({ length: columns }, (_, column) => row[column] ?? `other ${column}`))

async function ofExport(): Promise<Figure> {
  const demo = demoInventory().vms
  const copies = Array.from({ length: VMS }, (_, index) => demo[index % demo.length] ?? []).flat()
  const sheets = rvtoolsSheets(copies.map((vm, index) => ({ ...vm, ref: `vm-${index}`, name: `${vm.name}-${index}` })))
  const wide = Object.entries(sheets).map(([name, rows]) => [name, widened(rows, name === 'vInfo' ? 90 : 40)])
  const file = new File([workbookOf(Object.fromEntries(wide))], 'export.xlsx')
  const before = process.cpuUsage()
  const estate = await assessExport([file])
  summarise(estate, { hosts: [], pools: [] }, { hosts: 64, hostThreads: 128, hostMemoryGiB: 1024 })
  const { user, system } = process.cpuUsage(before)
  const what = `assessment of an RVTools export of ${estate.vms.length} VMs`
  const note = 'CPU time of the client; a generated workbook with four sheets of 40 to 90 columns'
  return figure({ ...CPU_TIME, key: 'rvtoolsS', what, note }, (user + system) / 1e6, { atMost: 15 })
}

export const benchAssessment = async (): Promise<Figure[]> => [...(await ofSource()), await ofExport()]
