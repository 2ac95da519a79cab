import { execFileSync } from 'node:child_process'
import { dirname, join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import { Appliance } from '../../image/qemu/appliance.ts'
import type { NetworkBoot, Machine as NewMachine } from '../../mgmt/src/host/network-boot/pxe.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { PASSWORD } from './context.ts'
import { chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { expectAnswered, expectLaidOut } from './installed-host.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { answersFor, INSTALL_MS, installation, installed } from './medium-install.ts'
import { plugAdapter, resumeHost } from './saved-host.ts'

const FULL = process.env.FULL === '1'
const NEXT_PASSWORD = 'chosen for the rack'
const [FIRST, NEXT] = ['52:54:00:00:00:19', '52:54:00:00:00:20']
const [OTHER, ALONE] = ['52:54:00:00:00:21', '52:54:00:00:00:22']
const [NEXT_ADDRESS, OTHER_ADDRESS] = ['10.0.2.20', '10.0.2.21']
/** The firmware has no PXE, so that only HTTP boot remains. */
const HTTP_BOOT_ALONE = ['IPv4', 'IPv6'].flatMap(each => [
  '-fw_cfg',
  `name=opt/org.tianocore/${each}PXESupport,string=n`,
])
/** The type of disk that most new machines have. */
const HARDWARE = { disk: 'nvme' } as const
/** Firmware, iPXE and 450 MB through both, under emulation. */
const FETCH_MS = 900_000

/** One appliance installs the next: both on one segment, where another server assigns the addresses. */
describe('network boot from an installed host', () => {
  let first: EmulatedMachine
  let next: EmulatedMachine | undefined
  let api: ApiClient
  let path: string
  let [segmentPort, nextPort, bootPort, otherPort] = [0, 0, 0, 0]
  let [nextDisk, otherDisk] = ['', '']
  let failed = false

  const runOn = async (machine: EmulatedMachine | undefined, command: string) => {
    const { code, output } = (await machine?.sh(command)) ?? { code: 1, output: 'no machine' }
    if (code !== 0) throw new Error(`in the appliance: ${command}: exit code ${code}\n${output}`)
    return output.trim()
  }
  const run = async (command: string) => await runOn(first, command)
  const machineOf = async (mac: string) => {
    const { items } = await api.get<{ items: NewMachine[] }>(`${path}/machines`)
    return items.find(each => each.mac === mac)
  }
  const isNow = (mac: string, status: NewMachine['status'], deadlineMs: number) =>
    until(`${mac} is ${status}`, async () => (await machineOf(mac))?.status === status, { deadlineMs, everyMs: 1000 })
  /** The ports of network boot that are in use; not those of the NAT network, on a bridge of its own. */
  const listening = async () => {
    const ports = 'ss -Hlntu | grep -E "%br-uplink|10\\.0\\.2\\.15" | grep -oE ":(67|69|4011|8069) " | sort -u'
    const { output } = await first.sh(`${ports} | tr -d " \\n"`)
    return output.trim()
  }

  beforeAll(async () => {
    ;[segmentPort, nextPort] = await freePorts()
    ;[bootPort, otherPort] = await freePorts()
    const forwards = [
      { port: nextPort, to: 443, address: NEXT_ADDRESS },
      { port: otherPort, to: 443, address: OTHER_ADDRESS },
      { port: bootPort, to: 8069 },
    ]
    const segment = ['-netdev', `socket,id=segment,listen=127.0.0.1:${segmentPort}`]
    first = await resumeHost('netboot-first', { forwards, extraArgs: segment })
    await plugAdapter(first, 'segment', FIRST)
    // The segment joins the uplink, so that the bridge is the switch that connects all.
    await run(
      `card=$(basename "$(dirname "$(grep -l ${FIRST} /sys/class/net/*/address)")") && ip link set "$card" up && ovs-vsctl --timeout=30 add-port br-uplink "$card"`,
    )
    api = await ApiClient.connect(first.url, first.fingerprint)
    await api.login(PASSWORD)
    const { items } = await api.get<{ items: Host[] }>('/api/v1/hosts')
    path = `/api/v1/hosts/${items[0]?.id}/network-boot`
  }, 900_000)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) {
      await first?.saveArtifacts()
      await next?.saveArtifacts()
    }
    await next?.off()
    await first?.off()
  }, 300_000)

  it('is disabled, and no port is open, until it is enabled', async () => {
    expect(await listening()).toBe('')
    const config = { enabled: true, dhcp: { mode: 'proxy' }, unassigned: 'wait' }
    await api.change('PUT', path, config)
    const state = await until(
      'network boot runs',
      async () => {
        const { state: now } = await api.get<NetworkBoot>(path)
        return now.status !== 'starting' && now
      },
      { deadlineMs: 180_000, everyMs: 500 },
    )
    expect(state).toMatchObject({ status: 'running', problem: null, url: 'http://10.0.2.15:8069/boot.ipxe' })
    expect(await listening()).toBe(':4011:67:69:8069')
    expect(await run('systemctl is-active limiquantix-netboot-server.service')).toBe('active')
  }, 240_000)

  it('a machine that requests it by HTTP boot is listed, waits, and is not installed', async () => {
    const dir = await machineDirectory('netboot-stranger')
    otherDisk = join(dir, 'disk.qcow2')
    execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', otherDisk, '16G'])
    await using other = await Appliance.start({
      dir,
      disk: otherDisk,
      accel: await chosenAccelerator(),
      httpsPort: otherPort,
      memoryMiB: 1024,
      cpus: 1,
      extraArgs: HTTP_BOOT_ALONE,
      segment: { connect: segmentPort, mac: OTHER, bootsFirst: true },
    })
    try {
      await other.waitForSerial(/is waiting for its answer file/, 300_000)
      expect(await other.console()).toContain('HTTP Boot')
    } finally {
      saveArtifact('netboot-other-serial.log', await other.console())
    }
    expect(await machineOf(OTHER)).toMatchObject({ status: 'asked', hostName: null, manufacturer: 'QEMU' })
    // Nothing was written to its disk.
    const { 'actual-size': size } = JSON.parse(
      execFileSync('qemu-img', ['info', '-U', '--output=json', otherDisk], { encoding: 'utf8' }),
    )
    expect(size).toBeLessThan(1024 ** 2)
  }, 400_000)

  it.runIf(FULL)(
    'with an answer file, it installs by HTTP boot, and boots from its disk',
    async () => {
      const answers = answersFor(NEXT_PASSWORD, 'rack-0', 'refuse', OTHER_ADDRESS)
      await api.post(`${path}/actions/assign`, { answers, machines: [{ mac: OTHER, hostName: 'rack-21' }] })
      const segment = { connect: segmentPort, mac: OTHER, bootsFirst: true }
      const from = { segment, extraArgs: HTTP_BOOT_ALONE }
      const shown = await installation('netboot-http', otherDisk, dirname(otherDisk), from, installed)
      expect(shown).toContain('HTTP Boot')
      expect(shown).not.toContain('Start PXE')
      await isNow(OTHER, 'installed', 30_000)
      const options = { disk: otherDisk, ...from, httpsPort: otherPort, memoryMiB: 2048 }
      const machine = await EmulatedMachine.boot('netboot-stranger', options)
      try {
        const there = await ApiClient.connect(machine.url, machine.fingerprint)
        await there.login(NEXT_PASSWORD)
        expect(await runOn(machine, 'hostname')).toBe('rack-21')
      } finally {
        await machine.off()
      }
    },
    FETCH_MS + INSTALL_MS,
  )

  it('stores an answer file for a machine, and sends it to no other', async () => {
    const body = {
      answers: answersFor(NEXT_PASSWORD, 'rack-0', 'refuse', NEXT_ADDRESS),
      machines: [{ mac: NEXT, hostName: 'rack-20' }],
    }
    await api.post(`${path}/actions/assign`, body)
    expect(await machineOf(NEXT)).toMatchObject({ status: 'assigned', hostName: 'rack-20', askedAt: null })
    // A client that only claims to be this machine gets nothing.
    const script = await (await fetch(`http://127.0.0.1:${bootPort}/boot.ipxe?mac=${NEXT}`)).text()
    expect(script).toContain('no answer file is served')
    expect(script).not.toContain('/answers/')

    const bundles = path.replace('network-boot', 'support-bundles')
    const accepted = await api.post<{ taskId: string; resourceId: string }>(bundles)
    await taskDone(api, accepted, 180_000)
    const answer = await api.call('GET', `${bundles}/${accepted.resourceId}/content`, { timeoutMs: 120_000 })
    expect(answer.status).toBe(200)
    const text = execFileSync('tar', ['-xzOf', '-'], { input: answer.bytes, maxBuffer: 1 << 29 }).toString('latin1')
    expect(text).toContain('limiquantixd')
    expect(text).not.toContain(NEXT_PASSWORD)
    expect(await run(`grep -rlF '${NEXT_PASSWORD}' /var/log /run/log /run/limiquantix | wc -l`)).toBe('0')
  }, 300_000)

  it(
    'the machine with an answer file boots by PXE, installs without questions, and powers off',
    async () => {
      const dir = await machineDirectory('netboot-next')
      nextDisk = join(dir, 'disk.qcow2')
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', nextDisk, '16G'])
      const from = { segment: { connect: segmentPort, mac: NEXT, bootsFirst: true }, hardware: HARDWARE }
      const shown = await installation('netboot-next', nextDisk, dir, from, async appliance => {
        const [start] = await appliance.waitForSerial(/Installing LimiQuantix with|network boot: .+/, FETCH_MS)
        expect(start).toContain('Installing')
        await isNow(NEXT, 'installing', 60_000)
        await installed(appliance)
      })
      expect(shown).toContain('Start PXE')
      expect(shown).not.toContain(NEXT_PASSWORD)
      await isNow(NEXT, 'installed', 30_000)
      expect(await machineOf(NEXT)).toMatchObject({
        hostName: 'rack-20',
        message: expect.stringContaining('Installed'),
      })
    },
    FETCH_MS + INSTALL_MS,
  )

  it('boots from its disk although it tries the network first, with the assigned name', async () => {
    const from = { segment: { connect: segmentPort, mac: NEXT, bootsFirst: true }, hardware: HARDWARE }
    next = await EmulatedMachine.boot('netboot-next', { disk: nextDisk, ...from, httpsPort: nextPort, memoryMiB: 2048 })
    expect(await next.console()).toContain('listed as installed')
    const there = await ApiClient.connect(next.url, next.fingerprint)
    await there.login(NEXT_PASSWORD)
    const { items } = await there.get<{ items: Host[] }>('/api/v1/hosts')
    expect(items).toMatchObject([{ name: 'rack-20', state: { live: false } }])
    const runThere = async (command: string) => await runOn(next, command)
    expect(await runThere('cat /proc/cmdline')).not.toContain('limiquantix.netboot')
    await expectAnswered(runThere, NEXT_ADDRESS)
    await expectLaidOut(runThere, 16_384, '/dev/nvme0n1')
    // Across the segment: the first host knows it by the interface that the answer file was assigned to.
    const seen = `timeout 20 bash -c '</dev/tcp/${NEXT_ADDRESS}/443' && ip -c=never neigh show ${NEXT_ADDRESS}`
    expect(await run(seen)).toContain(NEXT)
  }, 900_000)

  it.runIf(FULL)(
    'assigns the addresses itself where no other server does',
    async () => {
      // The segment has room for one machine besides the first, and the previous one is still connected.
      await next?.off()
      next = undefined
      // The server of QEMU's own network is on the first interface, and no longer reachable.
      await run(
        `segment=$(basename "$(dirname "$(grep -l ${FIRST} /sys/class/net/*/address)")") && for card in $(ovs-vsctl --timeout=30 list-ports br-uplink | grep -vx "$segment"); do ovs-ofctl add-flow br-uplink "priority=100,udp,in_port=$card,tp_src=67,actions=drop"; done`,
      )
      const dhcp = { mode: 'full', rangeStart: '10.0.2.100', rangeEnd: '10.0.2.149' }
      await api.change('PUT', path, { enabled: true, dhcp, unassigned: 'wait' })
      const serves = async () => (await api.get<NetworkBoot>(path)).state.status === 'running'
      await until('network boot runs', serves, { deadlineMs: 180_000, everyMs: 500 })
      const dir = await machineDirectory('netboot-alone')
      const disk = join(dir, 'disk.qcow2')
      execFileSync('qemu-img', ['create', '-q', '-f', 'qcow2', disk, '16G'])
      const [httpsPort] = await freePorts()
      await using alone = await Appliance.start({
        dir,
        disk,
        accel: await chosenAccelerator(),
        httpsPort,
        memoryMiB: 1024,
        cpus: 1,
        segment: { connect: segmentPort, mac: ALONE, bootsFirst: true },
      })
      try {
        await alone.waitForSerial(/is waiting for its answer file/, 300_000)
      } finally {
        saveArtifact('netboot-alone-serial.log', await alone.console())
      }
      expect(await alone.console()).toMatch(/\b10\.0\.2\.1[0-4]\d\b/)
      expect(await machineOf(ALONE)).toMatchObject({ status: 'asked' })
    },
    600_000,
  )

  it('closes its ports when it is disabled', async () => {
    await api.change('PUT', path, { enabled: false, dhcp: { mode: 'proxy' }, unassigned: 'wait' })
    expect((await api.get<NetworkBoot>(path)).state.status).toBe('off')
    expect(await listening()).toBe('')
    expect(await run('ls -A /var/lib/limiquantix/netboot')).toBe('')
    expect(await run('systemctl list-units --failed --plain --no-legend')).toBe('')
  }, 120_000)
})
