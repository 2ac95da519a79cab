import type { Browser } from 'playwright-core'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { sha256 } from '../../image/disk-image.ts'
import { Appliance } from '../../image/qemu/appliance.ts'
import type { Medium } from '../../image/qemu/arguments.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { openBrowser, Visitor } from '../lib/browser.ts'
import { HOST_NAME, PASSWORD } from './context.ts'
import { blankDisk, installedDisk } from './disks.ts'
import { CPUS, chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { isoAs } from './medium-install.ts'
import { inRescueShell } from './rescue-shell.ts'

const FULL = process.env.FULL === '1'

/** A machine that has a disk with this version installed, and a blank one, and boots from the medium. */
async function machineWith(name: string, as: Medium['as']) {
  const dir = await machineDirectory(name)
  const medium = await isoAs(as, dir)
  const disks = { installed: await installedDisk(dir), blank: await blankDisk(dir), medium: medium.file }
  const blank = ['-drive', `if=none,id=blank,format=raw,file=${disks.blank}`, '-device', 'virtio-blk-pci,drive=blank']
  return { dir, medium, disks, extraArgs: blank }
}

type Disks = Awaited<ReturnType<typeof machineWith>>['disks']

async function sums(disks: Disks): Promise<Record<string, string>> {
  return Object.fromEntries(
    await Promise.all(Object.entries(disks).map(async ([name, file]) => [name, await sha256(file)])),
  )
}

describe.runIf(FULL).each<Medium['as']>(['cd', 'usb'])('without installing, from %s', as => {
  const name = `live-${as}`
  let machine: EmulatedMachine
  let browser: Browser | undefined
  let disks: Disks
  let before: Record<string, string>
  let failed = false

  const run = async (command: string) => {
    const { code, output } = await machine.sh(command)
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }

  beforeAll(async () => {
    const prepared = await machineWith(name, as)
    disks = prepared.disks
    before = await sums(disks)
    // The second entry: one down.
    machine = await EmulatedMachine.boot(name, { ...prepared, disk: disks.installed, menuKeys: '\x1b[B\r' })
  }, 900_000)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await machine.saveArtifacts()
    await browser?.close()
    await machine?.off()
  }, 300_000)

  it('has a working menu, and says on the console that changes are lost', async () => {
    const shown = await machine.console()
    expect(shown).toContain('Try without installing')
    expect(shown).toContain('Rescue')
    expect(shown).toContain('Live session: all changes are lost')
  })

  it('runs from the medium, with a verified root, and keeps its state in memory', async () => {
    expect(await run('findmnt -no FSTYPE /')).toBe('erofs')
    const below = await run('lsblk -nsro NAME,TYPE /dev/mapper/root')
    expect(below).toMatch(as === 'cd' ? /^loop\d+ loop$/m : /^sd[a-z] disk$/m)
    expect(below).not.toMatch(/^vd/m)
    for (const path of ['/var', '/srv/local']) expect(await run(`findmnt -no FSTYPE ${path}`)).toBe('tmpfs')
    expect(await run('cat /proc/cmdline')).toContain('limiquantix.live')
  })

  it('sees the disks of the machine and does not change them', async () => {
    // The installed system's partitions have the names that an installed system looks for.
    expect(await run('ls /dev/disk/by-partlabel')).toMatch(/\bstate\b/)
    expect(await run('lsblk -nro MOUNTPOINTS $(ls -d /dev/vd*) | sort -u')).toBe('')
    expect((await machine.sh('test -e /var/foreign')).code).toBe(1)
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
  })

  it('has the whole UI, which says on every page that changes are lost', async () => {
    const api = await ApiClient.connect(machine.url, machine.fingerprint)
    const { setupCode } = machine
    await api.post('/api/v1/setup', { setupCode, password: PASSWORD, hostName: HOST_NAME })
    await api.login(PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    expect(items.map(host => host.state.live)).toEqual([true])
    expect(await api.get(`/api/v1/hosts/${items[0]?.id}/update`)).toMatchObject({ other: null })
    browser = await openBrowser()
    const visitor = await Visitor.open(browser, machine.url)
    visitor.context.setDefaultTimeout(60_000)
    await visitor.login(PASSWORD)
    await visitor.page.getByText('Live session: all changes are lost').waitFor()
    expect(visitor.problems).toEqual([])
  })

  it('powers off, and every disk is unchanged, byte for byte', async () => {
    expect(await machine.appliance.stop()).toBe(true)
    expect(await sums(disks)).toEqual(before)
  }, 300_000)
})

describe.runIf(FULL)('rescue mode, selected in the menu', () => {
  it('gives a root shell on the serial console, and no network service', async () => {
    const { dir, medium, disks, extraArgs } = await machineWith('rescue', 'cd')
    const before = await sums(disks)
    const [httpsPort] = await freePorts()
    const accel = await chosenAccelerator()
    await using appliance = await Appliance.start({
      dir,
      medium,
      extraArgs,
      accel,
      httpsPort,
      disk: disks.installed,
      memoryMiB: 2048,
      cpus: CPUS,
    })
    const command = 'echo uid=$(id -u) var=$(findmnt -no FSTYPE /var) open=$(ss -Hltn | grep -vc 127.0.0).'
    await inRescueShell(appliance, command, /uid=0 var=tmpfs open=0\./)
    await appliance.off()
    expect(await sums(disks)).toEqual(before)
  }, 900_000)
})
