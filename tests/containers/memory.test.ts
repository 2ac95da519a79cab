import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { Alert } from '../../mgmt/src/model/alerts/alert.schema.ts'
import { Virsh } from '../../mgmt/src/system/libvirt/virsh.ts'
import { setMergeable } from '../../mgmt/src/system/libvirt/virsh-memory.ts'
import { testSpec } from '../../mgmt/src/testing/domain-spec.ts'
import { buildDomain } from '../../mgmt/src/vms/domain-xml/build.ts'
import { forOneRun } from '../../mgmt/src/vms/domain-xml/start.ts'
import { until } from '../lib/wait.ts'
import { GUEST_MS, HOST_NAME, type StageContext } from '../system/context.ts'
import { guestConsole } from '../system/guest-console.ts'
import { balloonStage, CACHING, hostState, mergeableMappings, SLOW, setMemory } from '../system/stages/memory.ts'
import { onContainer } from './lab/suite.ts'

const HOST_KIB = 4 * 1024 ** 2
const SOON = { ...SLOW, interval: 1_000 }

/** Shows the host 4 GiB, of which it uses this share. The file keeps its length, so that no reader finds it empty. */
async function setUsed(context: StageContext, percent: number): Promise<void> {
  const available = Math.round(HOST_KIB * (1 - percent / 100))
  const lines = `MemTotal: %9d kB\\nMemFree: %9d kB\\nMemAvailable: %9d kB\\n`
  await context.run(`printf '${lines}' ${HOST_KIB} ${available} ${available} 1<>/run/meminfo`)
}

async function restartService(context: StageContext, before = 'true'): Promise<void> {
  await context.run(`${before} && systemctl restart limiquantixd`, GUEST_MS)
  await until('the service responds', () => hostState(context), { deadlineMs: GUEST_MS })
}

const activeAlerts = async (context: StageContext) =>
  (await context.api.get<{ items: Alert[] }>('/api/v1/alerts?present=true')).items.map(({ title }) => title)

function budgetStage(context: StageContext): void {
  const running = async () => (await context.virsh('list --name')).split(/\s+/).filter(Boolean).sort()
  const expectBothToRun = async () => {
    await expect.poll(running, SOON).toEqual(['first', 'second'])
    await until('the start has ended', async () => (await context.vm('second')).state.taskId === null, {
      deadlineMs: GUEST_MS,
    })
  }
  const startInUi = async (name: string) => {
    const { page } = context.visitor
    await page.goto(`/vms/${(await context.vm(name)).id}`)
    await page.getByRole('button', { name: 'Start', exact: true }).first().click()
    return page.getByRole('alertdialog').or(page.getByRole('dialog'))
  }

  it('refuses a start above the budget; without a limit, it asks and then raises an alert', async () => {
    await setUsed(context, 20)
    await restartService(context, 'tail -n +4 /proc/meminfo >>/run/meminfo && mount --bind /run/meminfo /proc/meminfo')
    for (const name of ['first', 'second']) await context.createVm({ name, memoryMiB: 2048, autostart: true })
    await context.act('first', 'start')
    await context.act('first', 'pause')
    expect((await hostState(context)).memory).toMatchObject({ promisedMiB: 2128, budgetMiB: 3502, limitPercent: 100 })
    expect((await context.api.call('POST', '/api/v1/vms/second/actions/start')).status).toBe(409)
    await setMemory(context, { limitPercent: null })

    const question = await startInUi('second')
    await question.getByText(`${HOST_NAME} would exceed its memory budget of 3.5 GiB by 754 MiB.`).waitFor()
    await context.visitor.screenshot('memory question')
    expect(await running()).toEqual(['first'])
    await question.getByRole('button', { name: 'Start anyway' }).click()
    await expectBothToRun()
    await expect.poll(() => activeAlerts(context), SOON).toContain(`${HOST_NAME} exceeds its memory budget`)
  })

  it('starts all VMs with the host without a limit, and those that fit with one', async () => {
    const asAfterBoot = async () => {
      await context.visitor.page.goto('about:blank')
      for (const name of await running()) await context.act(name, 'stop')
      await restartService(context, 'rm /run/limiquantix/vms-started')
      await until(
        'autostart has ended',
        async () => (await context.machine.sh('test -e /run/limiquantix/vms-started')).code === 0,
        { deadlineMs: GUEST_MS },
      )
      return await running()
    }
    expect(await asAfterBoot()).toEqual(['first', 'second'])

    const { page } = context.visitor
    await page.goto('/settings?tab=memory')
    await page.getByLabel('Memory limit').fill('100')
    await context.visitor.screenshot('memory settings')
    await page.getByRole('button', { name: 'Apply' }).click()
    await page.getByText('Memory settings saved').first().waitFor()
    expect(await asAfterBoot()).toEqual(['first'])
  })

  it('refuses a start above the limit, unless an administrator overrides it', async () => {
    const refusal = await context.api.call('POST', '/api/v1/vms/second/actions/start')
    expect(refusal).toMatchObject({ status: 409, body: { details: { exceedsMemoryLimit: true } } })
    const question = await startInUi('second')
    await question.getByText('Override the memory limit?').waitFor()
    await question.getByRole('button', { name: 'Start anyway' }).click()
    await expectBothToRun()
    await context.visitor.page.goto('about:blank')
  })

  // KSM itself stays off: the kernel is that of the machine.
  it('starts a VM with all its memory closed to KSM, and can open and close it', async () => {
    const virsh = new Virsh()
    virsh.inSession = ({ name, args = [] }) => context.virsh(`${name} ${args.map(arg => `'${arg}'`).join(' ')}`)
    const counts = [await mergeableMappings(context, 'first')]
    for (const isMergeable of [true, false]) {
      await setMergeable(virsh, 'first', isMergeable)
      counts.push(await mergeableMappings(context, 'first'))
    }
    expect(counts.map(count => count > 0)).toEqual([false, true, false])
    for (const name of await running()) await context.act(name, 'stop')
    await setMemory(context, { limitPercent: null })
  })

  it('has a libvirt and a QEMU that accept the paravirtual features and the allocation threads', async () => {
    const spec = testSpec(
      { cpuModel: 'x86-64-v2', firmware: 'bios', hugePages: true },
      { disks: [], nics: [], cdromPath: null },
    )
    // This host may lack KVM, and has no huge pages.
    const xml = forOneRun(buildDomain({ ...spec, config: { ...spec.config, memoryMiB: 8192 } }))
      .replace('"kvm"', '"qemu"')
      .replace(/<hugepages>.*<\/hugepages>/s, '')
      .replace('<allocation ', '<allocation mode="immediate" ')
    const commandLine = await context.run(
      `echo ${btoa(xml)} | base64 -d | virsh -q domxml-to-native qemu-argv /dev/stdin`,
      GUEST_MS,
    )
    for (const option of ['kvm-pv-unhalt=on', 'kvm-poll-control=on', '"prealloc-threads":4'])
      expect(commandLine).toContain(option)
    const globals = commandLine.match(/-global x86_64-cpu\.\S+/g) ?? []
    expect(globals).toHaveLength(4)
    const qemu = 'echo quit | qemu-system-x86_64 -accel tcg -cpu Westmere -S -nodefaults -display none -monitor stdio'
    await context.run(`${qemu} ${globals.join(' ')}`, GUEST_MS)
    // That proves something only if QEMU applies such options to its CPUs.
    await expect(context.run(`${qemu} -global x86_64-cpu.kvm-none=on 2>&1`, GUEST_MS)).rejects.toThrow(/not found/)
  })
}

/** Puts a process of the lab into a control group in which it cannot get more memory. Dispose of it after its end. */
function withoutMemory(pid: string): Disposable {
  const isUnified = readFileSync('/sys/fs/cgroup/cgroup.controllers', 'utf8').includes('memory')
  const root = isUnified ? '/sys/fs/cgroup' : '/run/memory-groups'
  mkdirSync(root, { recursive: true })
  if (isUnified) writeFileSync(`${root}/cgroup.subtree_control`, '+memory')
  else execFileSync('mount', ['-t', 'cgroup', '-o', 'memory', 'cgroup', root])
  const group = `${root}/limiquantix-starved-${Date.now()}`
  mkdirSync(group)
  writeFileSync(`${group}/${isUnified ? 'memory.max' : 'memory.limit_in_bytes'}`, '16M')
  writeFileSync(`${group}/cgroup.procs`, pid)
  return { [Symbol.dispose]: () => rmdirSync(group) }
}

function killStage(context: StageContext): void {
  it('tells a kill for lack of memory from a crash', { timeout: 4 * GUEST_MS }, async () => {
    const vm = await context.vm(CACHING)
    await context.act('first', 'start')
    using serial = await guestConsole(context, vm)
    const pid = execFileSync('pgrep', ['--full', `guest=${CACHING},`], { encoding: 'utf8' }).trim()
    using _group = withoutMemory(pid)
    serial
      .command('sh head -c 150000000 /dev/zero >/tmp/fill; dd if=/dev/vda of=/dev/null bs=1M', /never/)
      .catch(() => {})
    await context.expectPower(vm, 'crashed')
    await context.run('kill -KILL $(cat /run/libvirt/qemu/first.pid)')
    await context.expectPower(await context.vm('first'), 'crashed')
    await expect.poll(() => activeAlerts(context), SOON).toContain(`${HOST_NAME} ran out of memory`)

    await restartService(context)
    expect((await context.vm(CACHING)).state.problem).toContain(
      'the kernel killed it because the host ran out of memory',
    )
    expect((await context.vm('first')).state.problem).toMatch(/^It stopped unexpectedly\. Check/)
    const { page } = context.visitor
    await page.goto(`/hosts/${vm.state.hostId}`)
    await page.getByText(`The kernel killed ${CACHING} for lack of memory`).waitFor()
    expect((await hostState(context)).memory?.killedVms).toMatchObject([{ name: CACHING }])
    await context.visitor.screenshot('memory of a host')
  })
}

onContainer({
  title: 'the memory of a host with 4 GiB',
  name: 'memory',
  browser: true,
  stages: [budgetStage, context => balloonStage(context, percent => setUsed(context, percent)), killStage],
})
