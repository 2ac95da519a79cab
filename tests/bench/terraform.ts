import { PLAN, TOFU, Tofu } from '../lib/automation/tofu.ts'
import { accessTo } from '../lib/automation/workspace.ts'
import { SimService } from '../lib/service.ts'
import { threadMicroseconds } from './cpu-time.ts'
import { type Figure, figure } from './goals.ts'
import { sized } from './scale.ts'

const VMS = sized(500, 2)

const CONFIGURATION = `resource "limiquantix_vm" "many" {
  count      = ${VMS}
  name       = format("many-%d", count.index)
  memory_mib = 256
  power      = "off"
  disks      = [{ name = "root", size_gib = 1 }]
  nics       = [{ network_id = "uplink" }]
}`

/** A plan that refreshes every VM and finds no difference. */
export async function benchTerraform(): Promise<Figure[]> {
  const service = await SimService.start({ seed: 1, validateResponses: false })
  try {
    using tofu = await Tofu.open(await accessTo(await service.setUp()))
    tofu.write('main.tf', CONFIGURATION)
    await tofu.apply()
    const before = threadMicroseconds(service.pid)
    const { output } = await tofu.run('bash', ['-c', 'time -p "$@"', 'time', TOFU, ...PLAN])
    const served = (threadMicroseconds(service.pid) - before) / 1e6
    const [, real, user, system] = /No changes\..* real (\S+) user (\S+) sys (\S+)/.exec(output) ?? []
    if (real === undefined) throw new Error(`the plan has a difference: ${output.slice(-2000)}`)
    const client = Number(user) + Number(system)
    const note = `with a disk and a network adapter each; CPU time ${client.toFixed(1)} s in OpenTofu and the provider, ${served.toFixed(1)} s in the service`
    const fields = { key: 'terraformPlanS', what: `OpenTofu plans ${VMS} VMs`, goal: '≤ 15 s', unit: 's', note }
    return [figure(fields, Number(real), { atMost: 15 })]
  } finally {
    await service.stop()
  }
}
