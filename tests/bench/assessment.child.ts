import { setTimeout } from 'node:timers/promises'
import { cached } from '../../mgmt/src/core/lib/cached.ts'
import { testApp } from '../../mgmt/src/testing/app.ts'
import { cpuTimeMs } from '../../mgmt/src/testing/cpu-time.ts'
import { simFingerprint } from '../../mgmt/src/vmware/sources/source.driver.sim.ts'
import { createVsphereDriver } from '../../mgmt/src/vmware/sources/source.driver.vsphere.ts'

/** The service in a process of its own, which reads the inventory of the test peer with the real driver. */

const config = JSON.parse(process.env.SOURCE ?? '')
const host = await testApp({ validateResponses: false })
await host.logIn()
const headers = await host.token('administrator')
await host.send('POST', '/api/v1/vmware-sources', headers, {
  ...config,
  name: 'peer',
  fingerprint: simFingerprint(config.address),
})
const connection = createVsphereDriver().connect(config)
const inventory = cached(() => connection.inventory(AbortSignal.timeout(600_000)), 600_000)
host.deps.features.vmware.service.sources.inventory = async () => ({
  inventory: await inventory(),
  readAt: new Date().toISOString(),
})

async function get(path: string) {
  const response = await host.send('GET', `/api/v1/vmware-sources/peer/${path}`, headers)
  if (response.statusCode !== 200) throw new Error(response.body)
  // Injected requests would otherwise follow each other within one turn of the event loop.
  await setTimeout(2)
  return response.json()
}

let lastTick = cpuTimeMs()
let stallMs = 0
const ticks = setInterval(() => {
  stallMs = Math.max(stallMs, cpuTimeMs() - lastTick)
  lastTick = cpuTimeMs()
}, 2)
const before = process.cpuUsage()
await get('assessment')
await get('mapping')
let page = await get('vms?limit=1000')
let vms = page.items.length
while (page.nextPage) {
  page = await get(`vms?limit=1000&pageToken=${page.nextPage}`)
  vms += page.items.length
}
const { user, system } = process.cpuUsage(before)
clearInterval(ticks)
await connection.close()
await host.close()
process.stdout.write(JSON.stringify({ vms, seconds: (user + system) / 1e6, stallMs }))
