import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { newId } from '../core/lib/id.ts'
import { DiskBus, NicModel } from '../model/vms/devices.schema.ts'
import { CLOUD_INIT, testSpec } from '../testing/domain-spec.ts'
import { hardwareOf } from './domain-xml/spec.ts'
import type { VmDriver, VmDriverEvent, VmSpec } from './vm.driver.ts'

export interface ContractSetup {
  driver: VmDriver
  /** Creates an empty disk of 64 MiB, or an ISO; returns its path. */
  makeDisk(name: string): Promise<string>
  /** Text that the guest prints on its serial port, if it has a system that does. */
  serialMarker: string | undefined
  cleanUp(): Promise<void>
}

/** What every hypervisor driver guarantees. `make` is called once; network adapters are omitted: they need a switch. */
export function vmContract(name: string, make: () => Promise<ContractSetup>): void {
  describe(`VmDriver: ${name}`, () => {
    let setup: ContractSetup
    let driver: VmDriver
    let spec: VmSpec
    const following = new AbortController()
    const seen: VmDriverEvent[] = []

    const observed = async (id: string) => {
      const vm = await driver.get(id)
      if (vm === undefined) throw new Error(`the driver does not know ${id}`)
      return vm
    }
    const power = async () => (await observed(spec.id)).power

    beforeAll(async () => {
      setup = await make()
      driver = setup.driver
      const id = newId()
      spec = testSpec(
        {
          hardwareVirtualisation: false,
          firmware: 'bios',
          memoryMiB: 64,
          cpus: 1,
          maxCpus: 4,
          maxMemoryMiB: 512,
          bootOrder: ['disk'],
        },
        {
          id,
          // On a real hypervisor the guest has no system; the simulator acts like that for this name.
          name: `contract-keeps-disks-${id.slice(-8)}`,
          cdromPath: null,
          nics: [],
          disks: [{ id: newId(), path: await setup.makeDisk('one'), format: 'qcow2', bus: 'virtio' }],
        },
      )
      void (async () => {
        for await (const event of driver.events(following.signal)) seen.push(event)
      })()
    })

    afterAll(async () => {
      await driver.act(spec.id, 'stop').catch(() => {})
      await driver.undefine(spec.id)
      following.abort()
      await driver.close()
      await setup.cleanUp()
    })

    test('following begins with a refresh of everything', async () => {
      await expect.poll(() => seen.length).toBeGreaterThan(0)
      expect(seen[0]).toEqual({ type: 'all' })
    })

    test('a VM that does not exist is undefined, and removing it is no error', async () => {
      expect(await driver.get(newId())).toBeUndefined()
      await driver.undefine(newId())
      await expect(driver.act(newId(), 'start')).rejects.toThrow()
    })

    test('defining creates it as requested, switched off; doing so again changes nothing', async () => {
      for (let times = 0; times < 2; times++) {
        await driver.define(spec)
        expect(await observed(spec.id)).toEqual({
          id: spec.id,
          name: spec.name,
          power: 'off',
          startedAt: null,
          managed: true,
          hardware: hardwareOf(spec),
          live: null,
          restartRequired: false,
          problem: null,
          layout: expect.objectContaining({ machine: expect.stringMatching(/^pc-q35-\d/) }),
        })
      }
      expect((await driver.list()).filter(vm => vm.id === spec.id)).toHaveLength(1)
      // By its id: reading all VMs again for each new one would take longer with every VM.
      // Defined again for each attempt, because libvirt does not say from when on it reports events.
      const reported = () => driver.define(spec).then(() => seen)
      await expect.poll(reported).toContainEqual({ type: 'changed', id: spec.id })
      expect(seen.filter(event => event.type === 'all')).toHaveLength(1)
    })

    test('actions that need a running VM are refused while it is off', async () => {
      await expect(driver.act(spec.id, 'pause')).rejects.toMatchObject({ code: 'illegal_state' })
      await expect(driver.act(spec.id, 'shutdown')).rejects.toMatchObject({ code: 'illegal_state' })
      await expect(driver.screenshot(spec.id)).rejects.toMatchObject({ code: 'illegal_state' })
      await expect(driver.openConsole(spec.id, 'vnc', following.signal)).rejects.toThrow()
      await driver.act(spec.id, 'stop')
    })

    test('rename while off', async () => {
      spec = { ...spec, name: `${spec.name}-b` }
      await driver.define(spec)
      expect((await observed(spec.id)).name).toBe(spec.name)
    })

    test('a CD for cloud-init is attached with the definition, in addition to the medium in the drive', async () => {
      spec = { ...spec, config: { ...spec.config, cloudInit: CLOUD_INIT } }
      await driver.define(spec)
      expect((await observed(spec.id)).hardware).toMatchObject({ hasSeed: true, cdromPath: null })
    })

    test('a password becomes a salted hash that guests understand', async () => {
      expect(await driver.hashPassword('correct horse')).toMatch(/^\$6\$[^$]+\$[^$]{40,}$/)
    })

    test('start, pause, resume; the second start is refused', async () => {
      const before = seen.length
      await driver.act(spec.id, 'start')
      expect(await power()).toBe('running')
      expect(Math.abs(((await observed(spec.id)).startedAt ?? 0) - Date.now())).toBeLessThan(60_000)
      await expect.poll(() => seen.slice(before).length).toBeGreaterThan(0)
      await expect(driver.act(spec.id, 'start')).rejects.toMatchObject({ code: 'illegal_state' })
      await driver.act(spec.id, 'pause')
      expect(await power()).toBe('paused')
      await driver.act(spec.id, 'resume')
      expect(await power()).toBe('running')
    })

    test('while it runs, it keeps its former name, and others get another one', async () => {
      await driver.define({ ...spec, name: `${spec.name}-c` })
      expect((await observed(spec.id)).name).toBe(spec.name)
      const other = { ...spec, id: newId(), disks: [], nics: [] }
      await driver.define(other)
      expect((await observed(other.id)).name).toBe(`${spec.name}-${other.id.slice(-8)}`)
      await driver.undefine(other.id)
      await driver.define(spec)
    })

    test('a guest without an agent gives no reply, and says so', async () => {
      const asked = driver.askAgent(spec.id, { execute: 'guest-info' }, 2)
      await expect(asked).rejects.toMatchObject({ code: 'illegal_state' })
      expect(await driver.connectedAgents()).not.toContain(spec.id)
    })

    test('counters exist and increase', async () => {
      const sample = async () => (await driver.samples()).find(each => each.id === spec.id)
      // QEMU is not asked while it waits for its storage.
      await expect.poll(sample).toMatchObject({ diskReadOps: expect.any(Number), netRxBytes: expect.any(Number) })
      const first = await sample()
      await expect.poll(async () => (await sample())?.cpuTimeNs).toBeGreaterThan(first?.cpuTimeNs ?? 0)
    })

    test('the screen supports RFB for several clients at once, and is available as PNG', async () => {
      const clients = await Promise.all([1, 2].map(() => driver.openConsole(spec.id, 'vnc', following.signal)))
      for (const client of clients) {
        let text = ''
        client.on('data', (bytes: Buffer) => {
          text += bytes.toString('latin1')
        })
        await expect.poll(() => text).toContain('RFB 003.008\n')
      }
      for (const client of clients) client.destroy()
      const png = await driver.screenshot(spec.id)
      expect(png.subarray(0, 8).toString('hex')).toBe('89504e470d0a1a0a')
    })

    test('the serial port shows earlier output whenever it is opened', async () => {
      for (let times = 0; times < 2; times++) {
        const closing = new AbortController()
        const stream = await driver.openConsole(spec.id, 'serial', closing.signal)
        let text = ''
        stream.on('data', (bytes: Buffer) => {
          text += bytes.toString('utf8')
        })
        stream.on('error', () => {})
        if (setup.serialMarker !== undefined) {
          await expect.poll(() => text).toContain(setup.serialMarker)
        }
        closing.abort()
        await expect.poll(() => stream.destroyed).toBe(true)
      }
    })

    test('a disk is plugged in while it runs, and the definition follows', async () => {
      const disk = { id: newId(), path: await setup.makeDisk('two'), format: 'qcow2' as const, bus: 'virtio' as const }
      await driver.attachDisk(spec.id, disk)
      await driver.attachDisk(spec.id, disk)
      spec = { ...spec, disks: [...spec.disks, disk] }
      await driver.define(spec)
      expect(await observed(spec.id)).toMatchObject({ hardware: hardwareOf(spec), restartRequired: false })
    })

    test('a disk that the guest does not release stays in it until it restarts', async () => {
      const disk = {
        id: newId(),
        path: await setup.makeDisk('three'),
        format: 'qcow2' as const,
        bus: 'virtio' as const,
      }
      const isThere = async () => (await observed(spec.id)).live?.disks.some(each => each.path === disk.path)
      await driver.attachDisk(spec.id, disk)
      expect(await isThere()).toBe(true)
      for (let times = 0; times < 2; times++) expect(await driver.detachDisk(spec.id, disk.path)).toBe(false)
      expect(await observed(spec.id)).toMatchObject({ restartRequired: true })
      expect(await isThere()).toBe(true)
      await driver.act(spec.id, 'reset')
      await expect.poll(isThere).toBe(false)
      expect(await observed(spec.id)).toMatchObject({ restartRequired: false })
      expect(await driver.detachDisk(spec.id, disk.path)).toBe(true)
    })

    test('the medium is changed and ejected while it runs', async () => {
      const path = await setup.makeDisk('iso')
      await driver.changeMedia(spec.id, path)
      await driver.define({ ...spec, cdromPath: path })
      expect((await observed(spec.id)).hardware.cdromPath).toBe(path)
      await driver.changeMedia(spec.id, null)
      await driver.define(spec)
      expect((await observed(spec.id)).hardware.cdromPath).toBeNull()
    })

    test('disk limits apply at once, more CPUs of an emulated machine after a restart', async () => {
      const [first, ...others] = spec.disks
      const disks = first === undefined ? [] : [{ ...first, limits: { iops: 500, burstIops: 900 } }, ...others]
      spec = { ...spec, config: { ...spec.config, cpus: 3 }, disks }
      await driver.define(spec)
      expect(await driver.adjust(spec)).toEqual([])
      expect(await observed(spec.id)).toMatchObject({
        restartRequired: true,
        live: { cpus: 1, disks: [disks[0], {}] },
      })
    })

    test('an edit while it runs is pending until a restart, and reported as such', async () => {
      const edited = { ...spec, config: { ...spec.config, memoryMiB: 96 } }
      await driver.define(edited)
      expect(await observed(spec.id)).toMatchObject({ restartRequired: true, hardware: { memoryMiB: 96 } })
      spec = edited
    })

    test('stop, and stop again; the next start applies the edit', async () => {
      await driver.act(spec.id, 'stop')
      await driver.act(spec.id, 'stop')
      expect(await observed(spec.id)).toMatchObject({ power: 'off', startedAt: null, restartRequired: false })
      await driver.act(spec.id, 'start')
      expect(await observed(spec.id)).toMatchObject({ power: 'running', restartRequired: false })
      await driver.act(spec.id, 'stop')
    })

    test('while off, every part can be changed into every other, and back', async () => {
      const nic = {
        id: newId(),
        bridge: 'br-contract',
        vlan: 7,
        mac: '52:54:00:0c:0f:fe',
        model: 'virtio' as const,
        connected: true,
      }
      const variants: VmSpec[] = [
        { ...spec, config: { ...spec.config, firmware: 'uefi', cpus: 4, memoryMiB: 512 } },
        {
          ...spec,
          name: `${spec.name}-c`,
          config: { ...spec.config, firmware: 'uefi', bootOrder: ['network', 'cdrom'] },
        },
        { ...spec, nics: [nic, { ...nic, id: newId(), mac: '52:54:00:0c:0f:ff', vlan: null, model: 'e1000e' }] },
        { ...spec, nics: [{ ...nic, bridge: 'br-other', vlan: null }] },
        ...[0, '10', '0,10,20-30'].map(vlan => ({ ...spec, nics: [{ ...nic, vlan }] })),
        ...NicModel.options.map(model => ({ ...spec, nics: [{ ...nic, model }] })),
        ...DiskBus.options.map(bus => ({ ...spec, disks: spec.disks.map(disk => ({ ...disk, bus })) })),
        { ...spec, disks: [], nics: [] },
        spec,
      ]
      for (const variant of variants) {
        await driver.define(variant)
        expect(await observed(spec.id)).toMatchObject({ name: variant.name, hardware: hardwareOf(variant) })
      }
    })

    test('undefining removes it, and its name is free again', async () => {
      await driver.undefine(spec.id)
      await driver.undefine(spec.id)
      expect(await driver.get(spec.id)).toBeUndefined()
      const other = { ...spec, id: newId() }
      await driver.define(other)
      expect(await observed(other.id)).toMatchObject({ name: spec.name, power: 'off' })
      await driver.undefine(other.id)
    })
  })
}
