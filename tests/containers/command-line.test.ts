import { readFileSync } from 'node:fs'
import { afterAll, expect, it } from 'vitest'
import { sshKeyOf } from '../../mgmt/src/testing/ssh-keys.ts'
import { commandsOf } from '../lib/manual.ts'
import { GUESTS } from '../lib/paths.ts'
import { Workstation } from '../lib/workstation.ts'
import { GUEST_MS, HOST_NAME, PASSWORD, type StageContext } from '../system/context.ts'
import { rareCommands } from './command-line/rare-commands.ts'
import { onContainer } from './lab/suite.ts'

function commandLine(context: StageContext): void {
  const user = new Workstation()
  afterAll(() => user[Symbol.dispose]())
  const login = (host: string) =>
    `echo '${PASSWORD}' | lqx login ${host} --user admin --fingerprint ${context.machine.fingerprint}`

  it('is on the host', async () => {
    await context.run(login('localhost'))
    expect(await context.run('lqx host list --columns name,status | cat')).toBe(`${HOST_NAME}\tonline`)
  })

  it('installs from the host, and creates the VM of the manual', async () => {
    await user.installFrom(context.api)
    await user.run(`${login(context.api.url)}; mkdir .ssh`)
    user.write('.ssh/id_ed25519.pub', `${sshKeyOf('ada')}\n`)
    user.write('debian-13.qcow2', readFileSync(GUESTS.disk))
    expect(await user.run(commandsOf('command-line', 'Create a VM'))).toMatch(
      /^web\trunning\t1\t512\t.*shop,production$/,
    )
    const vm = await context.vm('web')
    await context.expectPower(vm, 'running')
    expect(await context.virsh(`domblkinfo ${vm.id} vda`)).toContain(`${20 * 2 ** 30}`)
  })

  it('connects a terminal to the serial console', async () => {
    const terminal = user.onTerminal('lqx vm console web')
    await terminal.shows('Ctrl+]')
    terminal.type('\r')
    await terminal.shows('lqx> ', GUEST_MS)
    terminal.type('sh echo sum=$((40 + 2))\r')
    await terminal.shows('sum=42')
    terminal.type('\x1d')
    expect((await terminal.ended).code).toBe(0)
  })

  it('downloads a file, and follows the log', async () => {
    await user.run('lqx image download debian-13 -o copy; qemu-img compare copy debian-13.qcow2')
    const log = user.start(`exec lqx host log follow ${HOST_NAME}`)
    await expect
      .poll(() => context.run('echo followed | systemd-cat -t test').then(() => log.shows('test\tfollowed', 1_000)))
      .toBe(true)
    log.child.kill()
  })

  it('runs the script of the manual', async () => {
    expect(JSON.parse(await user.run(commandsOf('command-line', 'Scripts')))).toMatchObject({ name: 'web' })
    expect(await context.virsh('list --all')).toBe('')
  })

  if (process.env.FULL === '1') rareCommands(context, user)
}

onContainer({ title: 'lqx', name: 'command-line', stages: [commandLine] })
