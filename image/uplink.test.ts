import { spawnSync } from 'node:child_process'
import { mkdir, mkdtemp, readFile, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

let dir: string

/**
 * Replacements for the real programs: `ovs-vsctl` has one bridge with its ports and the recorded interface, and logs
 * its arguments; `limiquantixd` prints the plan that is stored there, or reports that it cannot.
 */
const FAKES = {
  'ovs-vsctl': `#!/bin/sh
case "$*" in
*br-exists*) [ -e "$STATE/plugged" ]; exit ;;
*'find interface'*) cat "$STATE/plugged"; exit ;;
*'find Interface'*) for each; do grep -x "\${each#name=}" "$STATE/taken" 2>/dev/null; done; exit 0 ;;
*br-get-external-id*) cat "$STATE/remembered" 2>/dev/null; exit 0 ;;
esac
echo "$*" >>"$STATE/log"
touch "$STATE/plugged"
while [ $# -gt 0 ]; do
  case "$1 $2" in
  'del-port br-uplink') sed -i "/^$3$/d" "$STATE/plugged" ;;
  'set interface') echo "$3" >>"$STATE/plugged" ;;
  'br-set-external-id br-uplink') echo "$4" >"$STATE/remembered" ;;
  esac
  shift
done
`,
  // The link state of an interface is unknown while it is down.
  ip: `#!/bin/sh
[ "$5" != up ] || [ ! -e "$STATE/net/$4/off" ] || mv "$STATE/net/$4/off" "$STATE/net/$4/carrier"
`,
  systemctl: `#!/bin/sh
[ "$1" = is-active ] && exit 3
echo "$*" >>"$STATE/units"
`,
  // A link takes its time: the interface named in the file has one after the script has waited for a while.
  sleep: `#!/bin/sh
[ -e "$STATE/slow" ] || exit 0
echo . >>"$STATE/waited"
[ "$(wc -l <"$STATE/waited")" -lt 10 ] || echo 1 >"$STATE/net/$(cat "$STATE/slow")/carrier"
`,
  limiquantixd: `#!/bin/sh
[ -e "$STATE/plan" ] || { echo 'method: use dhcp or static' >&2; exit 1; }
sed "s/^source .*/source $(sha256sum "$3" | cut -d ' ' -f 1)/" "$STATE/plan"
`,
}

beforeEach(async () => {
  dir = await mkdtemp(join(tmpdir(), 'uplink-'))
  await mkdir(join(dir, 'net'))
  await mkdir(join(dir, 'bin'))
  await writeFile(join(dir, 'cmdline'), 'quiet\n')
  for (const [name, text] of Object.entries(FAKES)) await writeFile(join(dir, 'bin', name), text, { mode: 0o755 })
})
afterEach(async () => await rm(dir, { recursive: true }))

interface InterfaceFacts {
  address: string
  carrier?: boolean
  device?: boolean
  wireless?: boolean
  driver?: string
  usb?: readonly [vendor: string, product: string]
}

/** A network interface as sysfs shows it; virtual ones have no device, wireless ones a phy80211. */
async function addInterface(name: string, facts: InterfaceFacts) {
  const path = join(dir, 'net', name)
  await mkdir(path)
  if (facts.device !== false) await mkdir(join(path, 'device'))
  if (facts.driver !== undefined) await symlink(`../drivers/${facts.driver}`, join(path, 'device/driver'))
  if (facts.usb !== undefined) {
    await writeFile(join(path, 'device/../idVendor'), `${facts.usb[0]}\n`)
    await writeFile(join(path, 'device/../idProduct'), `${facts.usb[1]}\n`)
  }
  if (facts.wireless === true) await mkdir(join(path, 'phy80211'))
  await writeFile(join(path, 'type'), '1\n')
  await writeFile(join(path, 'address'), `${facts.address}\n`)
  await writeFile(join(path, 'off'), facts.carrier === true ? '1\n' : '0\n')
}

/** The link state of an interface after it is brought up. */
const link = (name: string, isUp: boolean) => writeFile(join(dir, 'net', name, 'carrier'), isUp ? '1\n' : '0\n')

/** Runs the script as its unit does. Returns the changes in Open vSwitch, and the warnings. */
async function uplink(...args: string[]): Promise<{ log: string; stderr: string }> {
  const env = {
    PATH: `${join(dir, 'bin')}:${process.env.PATH}`,
    SYS_CLASS_NET: join(dir, 'net'),
    SMBIOS_ENTRIES: dir,
    STATE: dir,
    STATE_DIR: dir,
    RUN_DIR: join(dir, 'run'),
    LIMIQUANTIXD: join(dir, 'bin/limiquantixd'),
    CMDLINE: join(dir, 'cmdline'),
  }
  await rm(join(dir, 'log'), { force: true })
  const script = join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/uplink')
  const { status, stderr } = spawnSync(script, args, { env, encoding: 'utf8' })
  expect(status, stderr).toBe(0)
  return { log: await readFile(join(dir, 'log'), 'utf8'), stderr: stderr }
}

/** Whether the unit was started that waits until an interface has a link. */
const waitsForLink = async () =>
  (await readFile(join(dir, 'units'), 'utf8').catch(() => '')).includes('start limiquantix-uplink-await.service')

/** The configuration of a user: the file (its text does not matter here), and the plan derived from it. */
async function configured(...plan: string[]) {
  await writeFile(join(dir, 'management-network.json'), `${Math.random()}`)
  await writeFile(join(dir, 'plan'), planOf(plan))
}

const planOf = (lines: readonly string[]) => ['limiquantix-uplink 1', 'source x', ...lines, ''].join('\n')

/** A pending change, and whether the user confirms it. */
async function tried(plan: string[], isKept: boolean) {
  const file = join(dir, 'run/limiquantix/uplink.plan')
  await writeFile(file, planOf(plan))
  const { log } = await uplink()
  if (!isKept) return log
  await uplink('keep')
  await rm(file)
  await configured(...plan)
  return log
}

const STATIC = ['', '[Network]', 'DHCP=no', 'Address=192.0.2.10/24']
const networkFile = () => readFile(join(dir, 'run/systemd/network/05-br-uplink.network'), 'utf8').catch(() => null)

it('uses the interface with a link, not the first one, a virtual or a wireless one', async () => {
  await addInterface('bond0', { address: '52:54:00:00:00:01', carrier: true, device: false })
  await addInterface('enp1s0', { address: '52:54:00:00:00:02' })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03', carrier: true })
  await addInterface('aaa0', { address: '52:54:00:00:00:04', carrier: true, wireless: true })
  const { log, stderr } = await uplink()
  expect(stderr).toBe('')
  expect(log).toContain('add-port br-uplink enp2s0')
  expect(log).toContain('other-config:hwaddr="52:54:00:00:00:03"')
})

it('orders interfaces by the numbers in their names', async () => {
  await addInterface('enp10s0', { address: '52:54:00:00:00:02', carrier: true })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03', carrier: true })
  expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
})

it('keeps the interface that was used before, also when it has no link now', async () => {
  await addInterface('enp1s0', { address: '52:54:00:00:00:02', carrier: true })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03' })
  for (const file of ['plugged', 'remembered']) await writeFile(join(dir, file), 'enp2s0\n')
  expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
  expect(await waitsForLink()).toBe(false)
})

it('uses the first interface that has a link once all have had time for one', async () => {
  await addInterface('enp1s0', { address: '52:54:00:00:00:02' })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03', carrier: true })
  await writeFile(join(dir, 'slow'), 'enp1s0\n')
  expect((await uplink()).log).toContain('add-port br-uplink enp1s0')
})

it('does not use the interface of the management controller, unless there is no other', async () => {
  await addInterface('enp0s20', { address: '52:54:00:00:00:01', carrier: true, driver: 'cdc_ether' })
  expect((await uplink()).log).toContain('add-port br-uplink enp0s20')
  expect(await waitsForLink()).toBe(false)
  await addInterface('enp1s0', { address: '52:54:00:00:00:02', driver: 'igb', carrier: true })
  expect((await uplink()).log).toContain('add-port br-uplink enp1s0')
})

describe('a USB interface with the driver cdc_ncm, beside one whose link comes late', () => {
  const plugIn = async (usb: readonly [string, string], hostInterface: string) => {
    await addInterface('eno5', { address: '52:54:00:00:00:02', driver: 'i40e' })
    await addInterface('enx1', { address: '52:54:00:00:00:01', carrier: true, driver: 'cdc_ncm', usb })
    await mkdir(join(dir, '42-0'))
    await writeFile(join(dir, '42-0/raw'), Buffer.from(hostInterface, 'hex'))
  }

  it.each([
    ['its USB ID', ['03f0', '2927'], ''],
    ['SMBIOS', ['046b', 'ffb0'], '2a7600504007026b04b0ff0203'],
    ['the newer descriptor in SMBIOS', ['046b', 'ffb0'], '2a760050401104116b04b0ff00'],
  ] as const)('is not used when %s shows a BMC, even if an earlier version has chosen it', async (_, usb, entry) => {
    await plugIn(usb, entry)
    for (const file of ['plugged', 'remembered']) await writeFile(join(dir, file), 'enx1\n')
    expect((await uplink()).log).toContain('add-port br-uplink eno5')
    expect(await waitsForLink()).toBe(true)
  })

  it('is used and remembered when it is an ordinary adapter', async () => {
    await plugIn(['0b95', '1790'], '2a7600504007026b04b0ff0203')
    expect((await uplink()).log).toMatch(/limiquantix-card enx1 --.*add-port br-uplink enx1/)
  })
})

it('uses such an interface when the machine was installed over it, and looks for a better one at every boot', async () => {
  await addInterface('enp0s20', { address: '52:54:00:00:00:01', carrier: true, driver: 'cdc_ether' })
  await addInterface('enp1s0', { address: '52:54:00:00:00:02', carrier: true })
  await writeFile(join(dir, 'uplink.card'), '52:54:00:00:00:01\n')
  // As an earlier version left it.
  for (const file of ['plugged', 'remembered']) await writeFile(join(dir, file), 'enp0s20\n')
  expect((await uplink()).log).toMatch(/limiquantix-card {2}--.*add-port br-uplink enp0s20/)
  await rm(join(dir, 'uplink.card'))
  expect((await uplink()).log).toMatch(/limiquantix-card enp1s0 --.*add-port br-uplink enp1s0/)
})

it('leaves the interfaces of further uplinks alone, unless no other is left', async () => {
  await addInterface('enp1s0', { address: '52:54:00:00:00:01', carrier: true })
  await addInterface('enp2s0', { address: '52:54:00:00:00:02', carrier: true })
  await writeFile(join(dir, 'taken'), 'enp1s0\n')
  const { log } = await uplink()
  expect(log).toContain('add-port br-uplink enp2s0')
  expect(log).not.toContain('enp1s0')
  await rm(join(dir, 'net/enp2s0'), { recursive: true })
  expect((await uplink()).log).toMatch(/--with-iface del-port enp1s0 .*add-port br-uplink enp1s0/)
})

it('records no interface before one has had a link, and waits for that', async () => {
  await addInterface('enp1s0', { address: '52:54:00:00:00:02' })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03' })
  expect((await uplink()).log).toMatch(/limiquantix-card {2}--.*add-port br-uplink enp1s0/)
  expect(await waitsForLink()).toBe(true)
  await link('enp2s0', true)
  expect((await uplink()).log).toMatch(/limiquantix-card enp2s0 --.*add-port br-uplink enp2s0/)
})

it('waits for a link, too, when the configured interface is missing', async () => {
  await addInterface('enp1s0', { address: '52:54:00:00:00:02' })
  await addInterface('enp2s0', { address: '52:54:00:00:00:03' })
  await configured('card 52:54:00:00:00:09', '')
  expect((await uplink()).stderr).toContain('The host is connected by enp1s0 instead.')
  expect(await waitsForLink()).toBe(true)
  await link('enp2s0', true)
  expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
})

describe('the interface that the machine was booted over', () => {
  beforeEach(async () => {
    await addInterface('enp1s0', { address: '52:54:00:00:00:0a', carrier: true })
    await addInterface('enp2s0', { address: '52:54:00:00:00:0b' })
    await writeFile(join(dir, 'slow'), 'enp2s0\n')
  })

  it('comes first, as the boot loader names it', async () => {
    await writeFile(join(dir, 'cmdline'), 'quiet BOOTIF=01-52-54-00-00-00-0B limiquantix.live\n')
    expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
  })

  it('comes first on the disk that was installed over it, too', async () => {
    await writeFile(join(dir, 'uplink.card'), '52:54:00:00:00:0b\n')
    expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
  })

  it('is replaced by another when it gets no link, or is missing', async () => {
    await rm(join(dir, 'slow'))
    for (const mac of ['52:54:00:00:00:0b', '52:54:00:00:00:0c']) {
      await writeFile(join(dir, 'uplink.card'), `${mac}\n`)
      expect((await uplink()).log).toContain('add-port br-uplink enp1s0')
    }
  })
})

it('replaces a missing interface, and removes its unused port from the bridge', async () => {
  await addInterface('enp7s0', { address: '52:54:00:00:00:07', carrier: true })
  await writeFile(join(dir, 'plugged'), 'enp2s0\n')
  const { log, stderr } = await uplink()
  expect(stderr).toBe('')
  expect(log).toContain('del-port br-uplink enp2s0')
  expect(log).toContain('add-port br-uplink enp7s0')
})

describe('an interface that was selected at the first boot', () => {
  beforeEach(async () => {
    await addInterface('enp1s0', { address: '52:54:00:00:00:01', carrier: true })
    await addInterface('enp2s0', { address: '52:54:00:00:00:02' })
    expect((await uplink()).log).toContain('add-port br-uplink enp1s0')
    await link('enp1s0', false)
    await link('enp2s0', true)
  })

  it.each(['at once', 'later'])('is not used again when the configured one is missing %s', async when => {
    await tried(['card enp2s0', ''], true)
    if (when === 'later') await uplink()
    await rename(join(dir, 'net/enp2s0'), join(dir, 'net/enp3s0'))
    const { log, stderr } = await uplink()
    expect(stderr).toContain('There is no network interface enp2s0.\nThe host is connected by enp3s0 instead.')
    expect(log).toContain('add-port br-uplink enp3s0')
  })

  it('is replaced by one with a link when that is tried, permanently when it is confirmed', async () => {
    expect(await tried([''], false)).toContain('add-port br-uplink enp2s0')
    expect((await uplink('revert')).log).toContain('add-port br-uplink enp1s0')
    expect(await tried([''], true)).toContain('add-port br-uplink enp2s0')
    await link('enp1s0', true)
    await link('enp2s0', false)
    expect((await uplink()).log).toContain('add-port br-uplink enp2s0')
  })

  it('is kept when another setting is tried, as long as it has a link', async () => {
    await addInterface('enp0s9', { address: '52:54:00:00:00:09', carrier: true })
    await link('enp1s0', true)
    expect(await tried(STATIC, true)).toContain('add-port br-uplink enp1s0')
  })
})

describe('the configuration', () => {
  beforeEach(async () => {
    await addInterface('enp1s0', { address: '52:54:00:00:00:01', carrier: true })
    await addInterface('enp2s0', { address: '52:54:00:00:00:02', carrier: true })
  })

  it('a static address is passed to systemd-networkd, on the first network interface with a link', async () => {
    await configured(...STATIC)
    const { log, stderr } = await uplink()
    expect(stderr).toBe('')
    expect(log).toContain('add-port br-uplink enp1s0')
    expect(await networkFile()).toBe('[Match]\nName=br-uplink\n\n[Network]\nDHCP=no\nAddress=192.0.2.10/24\n')
  })

  it('the interface may be named by its address, and the VLAN only applies to the host', async () => {
    await configured('card 52:54:00:00:00:02', 'vlan 20', '')
    const { log } = await uplink()
    expect(log).toContain('add-port br-uplink enp2s0')
    expect(log).toContain('set port br-uplink tag=20')
    expect(log).toMatch(/limiquantix-card {2}--/)
    expect(await networkFile()).toBeNull()
  })

  it('a bond consists of its interfaces', async () => {
    await configured('card enp1s0', 'card enp2s0', 'bond 802.3ad', '')
    const { log } = await uplink()
    expect(log).toContain('add-bond br-uplink bond-uplink enp1s0 enp2s0 bond_mode=balance-tcp lacp=active')
    expect(log).not.toContain('add-port')
  })

  it('a missing interface is replaced by an existing one, with a warning', async () => {
    await configured('card enp9s0', ...STATIC)
    const { log, stderr } = await uplink()
    expect(log).toContain('add-port br-uplink enp1s0')
    expect(stderr).toContain('There is no network interface enp9s0')
    expect(await networkFile()).toContain('192.0.2.10/24')
  })

  it('an unusable file is replaced by DHCP, or by the last plan if there was one', async () => {
    await configured(...STATIC)
    await rm(join(dir, 'plan'))
    const first = await uplink()
    expect(first.stderr).toContain('use dhcp or static. The host uses DHCP')
    expect(await networkFile()).toBeNull()

    await configured(...STATIC)
    await uplink()
    await writeFile(join(dir, 'management-network.json'), 'half a fi')
    await rm(join(dir, 'plan'))
    const later = await uplink()
    expect(later.stderr).toContain('The host is connected as before')
    expect(await networkFile()).toContain('192.0.2.10/24')
  })

  it('gives a reason when the program that reads the file is ended', async () => {
    await configured(...STATIC)
    await writeFile(join(dir, 'bin/limiquantixd'), '#!/bin/sh\nexit 124\n')
    expect((await uplink()).stderr).toContain('cannot be used: reading it timed out')
  })

  it('returns to DHCP when the file is deleted', async () => {
    await configured(...STATIC)
    await uplink()
    await rm(join(dir, 'management-network.json'))
    await uplink()
    expect(await networkFile()).toBeNull()
  })
})
