import { describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { probesOf } from '../probes.ts'
import { BRAVO, BUSY_MS, soon, type ThreeHosts } from '../three-hosts.ts'

/** Two customers, each of whom creates a network `lan` and a VM `web` with nothing but a grant on their project. */
export function projectsStage(hosts: ThreeHosts): void {
  async function customer(name: string, prefix: string) {
    await hosts.api.post('/api/v1/projects', { name, addressRange: `${prefix}.0/24`, imageIds: ['catalog'] })
    const { secret } = await hosts.api.post<{ secret: string }>('/api/v1/tokens', { name, role: 'none' })
    await hosts.api.post('/api/v1/grants', { name, tokenId: name, roleId: 'administrator', projectId: name })
    const api = hosts.api.as(secret)
    const context = Object.assign(new StageContext(), { api, machine: hosts.first, taskMs: BUSY_MS })
    const network = { name: 'lan', config: { type: 'overlay', subnet: `${prefix}.0/24` } }
    expect((await api.call('POST', '/api/v1/networks', { body: network, timeoutMs: BUSY_MS })).status).toBe(201)
    const wanted = {
      name: 'web',
      memoryMiB: 128,
      cdromImageId: 'catalog',
      disks: [],
      nics: [{ networkId: 'lan' }],
      tags: ['front'],
    }
    const vm = await context.createVm(wanted as never)
    // On one host, where their names meet in libvirt, and on the one that does not serve the requests.
    const { id: hostId } = await hosts.named<Host>('hosts', BRAVO.name)
    const path = `/api/v1/vms/${vm.id}`
    if ((await hosts.api.get<Vm>(path)).state.hostId !== hostId)
      await taskDone(hosts.api, await hosts.api.post(`${path}/actions/migrate`, { hostId }), BUSY_MS)
    await until('it is idle', async () => (await api.get<Vm>(path)).state.taskId === null, soon)
    await context.act(vm.id, 'start')
    const { inGuest, leasedAddress, listen } = probesOf(context)
    const address = await leasedAddress({ vm })
    await listen({ vm })
    const reached = async (...targets: string[]) =>
      [...(await inGuest({ vm }, `sh /tmp/probe ${targets.join(' ')}`)).matchAll(/open=(\S+)/g)].map(([, each]) => each)
    return { api, context, vm, address, gateway: `${prefix}.1/icmp`, reached }
  }

  describe('projects', () => {
    let acme: Awaited<ReturnType<typeof customer>>
    let zenith: typeof acme

    it('have VMs and networks of the same names, whose guests cannot reach each other', async () => {
      await uploadImage(hosts.api, { name: 'catalog', kind: 'iso', path: GUESTS.iso })
      ;[acme, zenith] = [await customer('acme', '10.71.0'), await customer('zenith', '10.72.0')]
      for (const [from, to] of [
        [acme, zenith],
        [zenith, acme],
      ] as const) {
        const probe = () => from.reached(from.gateway, to.gateway, `${to.address}/icmp`, `${to.address}/22`)
        await expect.poll(probe).toEqual([from.gateway])
        expect(await hosts.list('vms', from.api)).toMatchObject([{ id: from.vm.id, state: { hostName: '' } }])
        expect((await from.api.call('GET', `/api/v1/vms/${to.vm.id}`)).status).toBe(404)
      }
    })

    it('filter only their own guests with a security group, whatever tags others use', async () => {
      await acme.api.post('/api/v1/security-groups', { name: 'closed', tags: ['front'], rules: [] })
      const responds = async ({ address }: typeof acme) =>
        (await hosts.machineOf(BRAVO).sh(`ping -c 1 -w 3 ${address}`)).code === 0
      await expect.poll(async () => [await responds(acme), await responds(zenith)]).toEqual([false, true])
    })

    it('lose a console on another host when the grant is revoked, and a running VM to a transfer', async () => {
      using serial = await guestConsole(acme.context, acme.vm)
      await (await hosts.loggedIn(BRAVO)).change('DELETE', '/api/v1/grants/acme')
      await until('the console is closed', async () => serial.isClosed, soon)

      await hosts.api.post('/api/v1/projects', { name: 'successor', networkIds: ['zenith:lan'] })
      await hosts.api.post('/api/v1/vms/zenith:web/actions/transfer', { projectId: 'successor' })
      await expect.poll(() => hosts.list('vms', zenith.api)).toEqual([])
      for (const { vm } of [acme, zenith])
        await taskDone(hosts.api, await hosts.api.post(`/api/v1/vms/${vm.id}/actions/stop`), BUSY_MS)
    })
  })
}
