import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { qemuCounters } from './qemu-counters.ts'
import { runningDomains } from './running-domains.ts'

const SCOPE = '/machine.slice/machine-qemu\\x2d1\\x2dweb.scope'
const NET_DEV = `Inter-|   Receive |  Transmit
 face |bytes packets errs drop fifo frame compressed multicast|bytes packets errs drop fifo colls carrier compressed
 vnet0: 100 1 0 0 0 0 0 0 2000 2 0 0 0 0 0 0
macvtap0: 30 1 0 0 0 0 0 0 4 2 0 0 0 0 0 0
`

const status = (agent: string) => `<domstatus state='running' reason='booted' pid='530'>
  <vcpus><vcpu id='0' pid='543'/><vcpu id='1' pid='544'/></vcpus>
  <domain type='kvm' id='1'><name>web</name><uuid>the-id</uuid><devices>
    <disk type='file' device='disk'><target dev='vda' bus='virtio'/><alias name='ua-disk-one'/></disk>
    <interface type='hostdev'><mac address='52:54:00:00:00:01'/></interface>
    <interface type='bridge'><source bridge='br-uplink'/><target dev='vnet0'/></interface>
    <interface type='direct'><source dev='eth0' mode='bridge'/><target dev='macvtap0'/></interface>
    <channel type='unix'><target type='virtio' name='org.qemu.guest_agent.0' state='${agent}'/></channel>
  </devices></domain>
</domstatus>`

const stat = (command: string) => `530 (${command}) S 1 529 529 0 -1 138412416 9 0 0 0 39 31 0 0 20 0 7 0 99 4096 256 1`

function testHost() {
  const root = mkdtempSync(join(tmpdir(), 'lqx-counters-'))
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true })
    writeFileSync(join(root, `${path}.new`), text)
    renameSync(join(root, `${path}.new`), join(root, path))
  }
  write('qemu/web.xml', status('disconnected'))
  write('qemu/web.pid', '530')
  write('qemu/starting.xml', status('disconnected').replace("pid='530'", "pid='0'"))
  write('proc/net/dev', NET_DEV)
  write('proc/530/stat', stat('qemu-system-x86'))
  write('proc/530/io', 'rchar: 9\nwchar: 9\nread_bytes: 512\nwrite_bytes: 4096\ncancelled_write_bytes: 0\n')
  write('proc/530/cgroup', `0::${SCOPE}/libvirt/emulator\n`)
  write('proc/530/task/543/schedstat', '900 20 3\n')
  write('proc/530/task/544/schedstat', '900 1 3\n')
  const domains = runningDomains(join(root, 'qemu'))
  const counters = qemuCounters({ proc: join(root, 'proc'), cgroups: join(root, 'cgroup') })
  const remove = (path: string) => rmSync(join(root, path), { recursive: true })
  const read = () => [...counters(domains()).values()]
  return { write, remove, domains, read, [Symbol.dispose]: () => remove('.') }
}

test('reads the counters of a domain from its process and its control group', () => {
  using host = testHost()
  host.write(`cgroup${SCOPE}/cpu.stat`, 'usage_usec 712345\nuser_usec 1\n')
  host.write(`cgroup${SCOPE}/memory.pressure`, 'some avg10=0.00 total=5000\nfull avg10=0.00 total=1000\n')
  expect(host.read()).toEqual([
    {
      isBlocked: false,
      cpuTimeNs: 712_345_000,
      cpuWaitNs: 21,
      memoryWaitMs: 5,
      residentKiB: 1024,
      storageBytes: 4608,
      netRxBytes: 2030,
      netTxBytes: 104,
    },
  ])
})

test('without a control group, the CPU time is that of the process; other missing counters are null', () => {
  using host = testHost()
  for (const path of ['proc/530/io', 'proc/530/task/544', 'proc/net/dev']) host.remove(path)
  expect(host.read()).toMatchObject([
    { cpuTimeNs: 700e6, cpuWaitNs: null, memoryWaitMs: null, storageBytes: null, netRxBytes: null },
  ])
})

test('leaves out a domain whose process has ended, or whose process id was reused', () => {
  using host = testHost()
  host.write('proc/530/stat', stat('bash'))
  expect(host.read()).toEqual([])
  host.remove('proc/530')
  expect(host.read()).toEqual([])
})

test('a domain is the same object until libvirt replaces its status', () => {
  using host = testHost()
  const [first] = host.domains()
  expect(first).toMatchObject({ id: 'the-id', name: 'web', aliases: new Map([['vda', 'ua-disk-one']]) })
  expect(first?.isAgentConnected).toBe(false)
  expect(host.domains()[0]).toBe(first)
  host.write('qemu/web.xml', status('connected'))
  expect(host.domains()).toMatchObject([{ isAgentConnected: true }])
  host.remove('qemu')
  expect(host.domains()).toEqual([])
})
