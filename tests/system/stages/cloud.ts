import { createHash, randomBytes } from 'node:crypto'
import { describe, expect, it } from 'vitest'
import { sshKeyOf } from '../../../mgmt/src/testing/ssh-keys.ts'
import type { Vm } from '../../../mgmt/src/vms/vm.schema.ts'
import { GUESTS } from '../../lib/paths.ts'
import { taskDone } from '../../lib/tasks.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { agentResponds, identityOf, runInGuest } from '../guest-agent.ts'
import { buildGuest } from '../guest-images.ts'

const SECRET = 'correct horse'
const KEY = sshKeyOf('ada')

/** A cloud image is set up with the user's settings, and its agent reports and runs commands. */
export function cloudStage(context: StageContext): void {
  describe('Linux from a cloud image', () => {
    let vm: Vm
    // While the appliance boots.
    const built = buildGuest('cloud')
    // The first test awaits it, and reports a failure.
    built.catch(() => {})
    const run = (command: string, { id } = vm) => runInGuest(context, id, command)

    it('boots with the requested user, keys and host name', async () => {
      await built
      const image = await uploadImage(context.api, { name: 'debian-cloud', kind: 'disk', path: GUESTS.cloud })
      const { id: networkId } = await context.network('nat')
      vm = await context.createVm({
        ...{ name: 'cloud_1', cpus: 1, memoryMiB: 512, maxMemoryMiB: 2048, start: true },
        disks: [{ sizeGiB: 2, imageId: image.id, bus: 'virtio' }],
        nics: [{ networkId, model: 'virtio' }],
        cloudInit: {
          ...{ user: 'ada', password: SECRET, sshKeys: [KEY], network: null, packages: [], guestAgent: true },
          userData: '#cloud-config\nruncmd:\n  - echo own >/root/own\n',
        },
      })
      const guest = await agentResponds(context, vm.id)
      expect(guest).toMatchObject({ system: expect.stringContaining('Debian'), hostName: 'cloud-1' })
      const result = async () => (await run('cat /run/cloud-init/result.json')) || undefined
      const text = await until('cloud-init has ended', result, { deadlineMs: GUEST_MS })
      expect(JSON.parse(text)).toMatchObject({ v1: { errors: [] } })
      expect(await run('cat ~ada/.ssh/authorized_keys')).toContain(KEY)
      expect(await run('cat /root/own')).toBe('own')
      const [nic] = vm.config.nics
      expect(guest.interfaces).toMatchObject([{ name: 'eth0', mac: nic?.mac }])
    }, 900_000)

    it('lets the user log in with the password, which the host keeps as a hash', async () => {
      // From another account, because root may become any user without one.
      const login = `echo '${SECRET}' | runuser -u nobody -- su ada -c 'id -un && sudo id -un'`
      expect(await run(login)).toBe('ada\nroot')
      expect(await context.run(`grep -c '${SECRET}' -r /var/lib/limiquantix | grep -vc ':0$' || true`)).toBe('0')
    }, 600_000)

    it('accepts a file, and returns it unchanged', async () => {
      const content = randomBytes(200_000)
      const path = `/api/v1/vms/${vm.id}/guest/file?path=/root/file`
      const headers = { 'content-type': 'application/octet-stream' }
      expect(await context.api.call('PUT', path, { body: content, headers, timeoutMs: GUEST_MS })).toMatchObject({
        status: 204,
      })
      expect(await run('sha256sum </root/file')).toContain(createHash('sha256').update(content).digest('hex'))
      expect((await context.api.call('GET', path, { timeoutMs: GUEST_MS })).bytes.equals(content)).toBe(true)
    }, 300_000)

    it('gets CPUs, memory, a larger disk and a network adapter while it runs', async () => {
      const uptime = Number(await run('cut -d. -f1 /proc/uptime'))
      const change = { body: { cpus: 2, memoryMiB: 1024, cpuModel: 'x86-64-v2' }, headers: { 'if-match': '*' } }
      const changed = await context.api.call<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { ...change, timeoutMs: GUEST_MS })
      expect(changed.status).toBe(200)
      const soon = { deadlineMs: GUEST_MS, everyMs: 2_000 }
      await until('the guest uses two CPUs', async () => (await run('nproc')) === '2', soon)
      const memory = "awk '/^MemTotal/ { print $2 }' /proc/meminfo"
      await until('the guest has its memory', async () => Number(await run(memory)) > 800 * 1024, soon)
      expect(await context.virsh(`vcpucount ${vm.id} --live --active`)).toContain('2')

      const volume = `/api/v1/volumes/${vm.config.disks[0]?.volumeId}`
      const grown = { body: { sizeBytes: 3 * 2 ** 30 }, headers: { 'if-match': '*' }, timeoutMs: GUEST_MS }
      expect((await context.api.call('PATCH', volume, grown)).status).toBe(200)
      await until(
        'the guest sees it',
        async () => (await run('lsblk -bdno SIZE /dev/vda')) === String(3 * 2 ** 30),
        soon,
      )

      const nics = `/api/v1/vms/${vm.id}/nics`
      const { config } = await context.api.post<Vm>(nics, { networkId: vm.config.nics[0]?.networkId })
      const added = config.nics[1]
      const links = () => run('cat /sys/class/net/*/address')
      await until('the guest has the adapter', async () => (await links()).includes(String(added?.mac)), soon)
      const removed = await context.api.call('DELETE', `${nics}/${added?.id}`, { timeoutMs: GUEST_MS })
      expect(removed.status).toBe(200)
      await until('it is gone', async () => !(await links()).includes(String(added?.mac)), soon)

      // The other changes are pending, and named.
      const pending = async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.pending
      await until('all else is done', async () => (await pending()).length === 1, soon)
      expect(await pending()).toEqual([{ name: 'processor model', now: 'host', next: 'x86-64-v2' }])
      expect(Number(await run('cut -d. -f1 /proc/uptime'))).toBeGreaterThan(uptime)
    }, 900_000)

    it.runIf(process.env.FULL === '1')(
      'is cloned with an identity of its own, and the files of the original',
      async () => {
        const original = await identityOf(context, vm.id)
        const copied = await run('sync; sha256sum /root/file')
        await context.act(vm.id, 'stop')
        const wanted = { name: 'cloud-clone', linked: true, start: true }
        const accepted = await context.api.post<{ taskId: string }>(`/api/v1/vms/${vm.id}/actions/clone`, wanted)
        await taskDone(context.api, accepted, TASK_MS)
        const clone = await context.vm(wanted.name)
        await agentResponds(context, clone.id)
        const done = async () => (await run('cat /run/cloud-init/result.json', clone)) || undefined
        expect(JSON.parse(await until('cloud-init has ended', done, { deadlineMs: GUEST_MS }))).toMatchObject({
          v1: { errors: [] },
        })
        const own = await identityOf(context, clone.id)
        expect(own[0]).toBe('cloud-clone')
        expect(own[1]).toMatch(/^[0-9a-f]{32}$/)
        for (const [index, value] of own.entries()) expect(value).not.toBe(original[index])
        expect(await run('sha256sum /root/file', clone)).toBe(copied)
        await context.act(clone.id, 'stop')
        await context.deleteVm(clone.id)
      },
      1_200_000,
    )

    it('is deleted with its CD', async () => {
      const seed = `/var/lib/limiquantix/seeds/${vm.id}.iso`
      expect(await context.virsh(`domblklist ${vm.id}`)).toContain(seed)
      if ((await context.virsh(`domstate ${vm.id}`)) !== 'shut off') await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
      expect((await context.machine.sh(`test -e ${seed}`)).code).toBe(1)
    })
  })
}
