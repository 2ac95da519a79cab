import { createHash } from 'node:crypto'
import { readFile } from 'node:fs/promises'
import { beforeEach, describe, expect, it } from 'vitest'
import type { Host } from '../../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Image, Pool, Upload } from '../../../mgmt/src/storage/storage.schema.ts'
import type { VmMoveOptions } from '../../../mgmt/src/vms/migration/migration.schema.ts'
import { ConsoleClient } from '../../lib/console.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { sendBytes } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { StageContext } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { BRAVO, BUSY_MS, CHARLIE, soon, type ThreeHosts } from '../three-hosts.ts'
import { GUEST, NOTE } from './joining-with-vms.ts'

/** What operators do on a host from the page of another one. */
export function acrossHostsStage(hosts: ThreeHosts): void {
  describe('from the page of another host', () => {
    beforeEach(async () => await hosts.allOnline(), BUSY_MS)
    const vmNamed = (name: string) => hosts.named<Vm>('vms', name)

    it('the console of a guest is open, and an ISO is uploaded', async () => {
      const onCharlie = await hosts.loggedIn(CHARLIE)
      using serial = await ConsoleClient.open(onCharlie, (await vmNamed(GUEST)).id, 'serial')
      await serial.prompt(BUSY_MS)
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(NOTE)

      const bravo = (await hosts.list<Host>('hosts', onCharlie)).find(({ name }) => name === 'bravo')?.id
      const pool = (await hosts.list<Pool>('pools', onCharlie)).find(({ config }) => config.hostId === bravo)
      expect(pool).toBeDefined()
      const bytes = await readFile(GUESTS.iso)
      const file = { name: 'from-afar', kind: 'iso', sizeBytes: bytes.length, poolId: pool?.id }
      const upload = await onCharlie.post<Upload>('/api/v1/uploads', file)
      await sendBytes(onCharlie, upload.id, bytes)
      await taskDone(onCharlie, await onCharlie.post(`/api/v1/uploads/${upload.id}/actions/complete`), BUSY_MS)
      const image = await hosts.named<Image>('images', 'from-afar')
      const sum = createHash('sha256').update(bytes).digest('hex')
      expect((await hosts.machineOf(BRAVO).sh(`sha256sum /srv/local/images/${image.id}*`)).output).toContain(sum)

      // A VM on another host uses it: that host copies it first.
      await until('charlie has its record', () => onCharlie.get(`/api/v1/images/${image.id}`), soon)
      const hostId = (await hosts.list<Host>('hosts', onCharlie)).find(({ name }) => name === 'charlie')?.id
      const wanted = { name: 'from-cd', hostId, firmware: 'bios', memoryMiB: 128, cdromImageId: image.id }
      await taskDone(onCharlie, await onCharlie.post('/api/v1/vms', wanted), BUSY_MS)
      expect((await hosts.machineOf(CHARLIE).sh('sha256sum /srv/local/images/*')).output).toContain(sum)
    }, 1_200_000)

    it('a VM without a host is placed on one, with the reason', async () => {
      const onBravo = await hosts.loggedIn(BRAVO)
      const online = async () =>
        (await hosts.list<Host>('hosts', onBravo)).filter(({ state }) => state.status === 'online')
      await until('its page shows all three', async () => (await online()).length === 3, soon)
      const wanted = { name: 'placed', firmware: 'bios', memoryMiB: 128, disks: [{ sizeGiB: 1 }] }
      const accepted = await onBravo.post<{ taskId: string }>('/api/v1/vms', wanted)
      const { log } = await taskDone(onBravo, accepted, BUSY_MS)
      const { hostName } = (await vmNamed('placed')).state
      const why = `Placed on ${hostName}, the least loaded of 3 suitable hosts`
      expect(log.map(({ message }) => message)).toContainEqual(expect.stringContaining(why))
    }, 1_200_000)

    it('a running VM moves with its disk, and starts there', async () => {
      const { api } = hosts
      const vm = await vmNamed(GUEST)
      const path = `/api/v1/vms/${vm.id}`
      const charlie = (await hosts.list<Host>('hosts')).find(({ name }) => name === 'charlie')?.id
      const options = await api.get<VmMoveOptions>(`${path}/move-options`)
      const target = options.hosts.find(({ id }) => id === charlie)
      expect([options.problem, target?.problem]).toEqual([null, null])
      const move = { hostId: charlie, poolId: target?.poolIds[0], shutDown: true }
      const { log } = await taskDone(api, await api.post(`${path}/actions/migrate`, move), BUSY_MS)
      console.log(log.map(({ at, message }) => `  ${at.slice(11, 19)} ${message}`).join('\n'))

      const machine = hosts.machineOf(CHARLIE)
      expect((await machine.sh(`virsh -q domstate ${vm.id}`)).output.trim()).toBe('running')
      const isGone = async () => !(await hosts.machineOf(BRAVO).sh('virsh -q list --all --name')).output.includes(GUEST)
      await until('bravo has nothing of it', isGone, soon)
      const context = new StageContext()
      await hosts.allOnline()
      context.machine = machine
      context.api = api
      using serial = await guestConsole(context, vm)
      expect((await serial.command('read', /note=(.*)[\r\n]/, BUSY_MS))[1]).toContain(NOTE)
    }, 2_400_000)
  })
}
