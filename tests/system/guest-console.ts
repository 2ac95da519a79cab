import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { saveArtifact } from '../lib/artifacts.ts'
import { ConsoleClient } from '../lib/console.ts'
import { GUEST_MS, type StageContext } from './context.ts'

/** A boot takes half a minute where SVM is emulated, and several times as long on a busy member of a cluster. */
const EMULATED_GUEST_MS = 240_000

/** These distinguish a guest that hangs from a console that does not deliver its output. */
const QUESTIONS = ['info status', 'info registers -a', 'info irq', 'info lapic'] as const

/**
 * The serial console of a VM, with its test guest at the prompt.
 *
 * Where KVM itself runs on an emulated processor, a guest was seen once that never said a word. The cause is not known:
 * it did not come again in 93 starts and 2,500 exchanges that looked for it. Such a one is reset, once, and what there is
 * to know about it is kept. On real hardware there is no second chance.
 */
export async function guestConsole(context: StageContext, vm: Pick<Vm, 'id' | 'name'>): Promise<ConsoleClient> {
  const serial = await ConsoleClient.open(context.api, vm.id, 'serial')
  try {
    if (context.machine.accelerator !== 'TCG')
      await serial.prompt(GUEST_MS).catch(async (cause: unknown) => {
        throw new Error(`${vm.name} does not respond: ${await evidence(context, vm, serial)}`, { cause })
      })
    else
      await serial.prompt(EMULATED_GUEST_MS).catch(async () => {
        const seen = await evidence(context, vm, serial)
        await context.act(vm.id, 'reset')
        await serial.prompt(GUEST_MS).catch((cause: unknown) => {
          throw new Error(`${vm.name} does not respond, not even after a reset; before it: ${seen}`, { cause })
        })
      })
    return serial
  } catch (error) {
    serial.close()
    throw error
  }
}

/** Stores the state of the guest, its processor and interrupts, and the log of QEMU. Returns a summary of one line. */
async function evidence(context: StageContext, vm: Pick<Vm, 'id' | 'name'>, serial: ConsoleClient): Promise<string> {
  const answers: string[] = []
  // Twice: values that change show activity.
  for (const question of [...QUESTIONS, ...QUESTIONS]) {
    const { output } = await context.machine.sh(`virsh -q qemu-monitor-command ${vm.id} --hmp '${question}'`)
    answers.push(`--- ${question}\n${output.trim()}`)
  }
  // Only the log shows why QEMU has exited.
  const log = (await context.machine.sh(`tail -n 20 "/var/log/libvirt/qemu/$(virsh -q domname ${vm.id}).log"`)).output
  answers.push(`--- log of QEMU\n${log}`)
  const screen = await context.api.call('GET', `/api/v1/vms/${vm.id}/screenshot`)
  saveArtifact(`silent-${vm.name}.png`, screen.bytes)
  const path = saveArtifact(`silent-${vm.name}.txt`, `${serial.text}\n${answers.join('\n')}\n`)
  const places = answers.join('\n').match(/RIP=\w+|HLT=\d/g) ?? log.trim().split('\n').slice(-3)
  const line = `${places.join(' ')}, its console ends with ${JSON.stringify(serial.text.slice(-80))}`
  console.warn(`the guest of ${vm.name} is silent: ${line}; see ${path}`)
  return line
}
