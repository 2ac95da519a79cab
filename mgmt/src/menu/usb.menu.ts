import { choose, type Terminal } from '../../../installer/dialogue/terminal.ts'
import { printable } from './console.render.ts'
import type { FoundUpdate, UsbPorts } from './usb.ports.ts'
import { describeDrive, type UsbDrive } from './usb.rules.ts'

const BACK = { words: 'Go back', value: undefined }
export const PULL = 'You can remove the USB drive now.\n'
const TENTH = 10

/** Prints the progress every ten percent, one line each, which also suits slow serial terminals. */
function showTenths(terminal: Terminal): (percent: number) => void {
  let shown = 0
  return percent => {
    const tenth = Math.floor(percent / TENTH) * TENTH
    if (tenth <= shown) return
    shown = tenth
    terminal.write(`  ${tenth} %\n`)
  }
}

export async function chooseWritableDrive(terminal: Terminal, ports: UsbPorts): Promise<UsbDrive | undefined> {
  const { drives, reason } = await ports.list()
  const writable = drives.filter(({ readOnly }) => !readOnly)
  if (writable.length === 0) {
    terminal.write(`${drives.length === 0 ? reason : 'The USB drive is write-protected.'}\n`)
    return
  }
  const words = writable.map(drive => ({ words: printable(describeDrive(drive)), value: drive }))
  return await choose(terminal, 'Which USB drive? Its contents are kept', [...words, BACK])
}

/** Creates a support bundle and saves it on the selected USB drive. */
export async function saveBundle(terminal: Terminal, ports: UsbPorts): Promise<void> {
  const drive = await chooseWritableDrive(terminal, ports)
  if (drive === undefined) return
  terminal.write('Collecting …\n')
  const { taskId, bundleId } = await ports.support.make()
  await ports.done(taskId, showTenths(terminal))
  terminal.write('Writing …\n')
  const name = await ports.support.save(bundleId, drive)
  terminal.write(`Written: ${printable(name)}\n${PULL}`)
}

function describeUpdate(found: FoundUpdate): string {
  const { name, drive } = found
  if (!found.isGood) return printable(`${name}: cannot be installed. ${found.reason}`)
  const { version, isOlder, sizeBytes } = found.update
  const size = `${Math.round(sizeBytes / 1e6)} MB`
  return printable(`${name}: version ${version}${isOlder ? ', older' : ''}, ${size}, on ${drive.model}`)
}

async function chosenUpdate(terminal: Terminal, ports: UsbPorts): Promise<FoundUpdate | undefined> {
  const { drives, reason } = await ports.list()
  if (drives.length === 0) {
    terminal.write(`${reason}\n`)
    return
  }
  const found = await ports.updates.find(drives)
  if (found.length === 0) {
    terminal.write('There is no update on the USB drive. Copy the .lqxupdate file to its root folder.\n')
    return
  }
  const words = found.map(update => ({ words: describeUpdate(update), value: update }))
  return await choose(terminal, 'Which update?', [...words, BACK])
}

/** Asks for confirmation: yes, or the word "older" for a downgrade. */
async function confirm(terminal: Terminal, version: string, running: string, isOlder: boolean): Promise<boolean> {
  terminal.write(`It is installed alongside version ${running}, which keeps running until the next restart.\n`)
  if (!isOlder) return /^y(es)?$/i.test((await terminal.line(`Install version ${version}? [y/N] `)).trim())
  terminal.write(`Version ${version} is OLDER. It may be unable to read data stored by ${running}.\n`)
  return (await terminal.line('Type "older" to install it anyway: ')).trim() === 'older'
}

/** Uploads an update from a USB drive and installs it. Returns true when the user wants to reboot. */
export async function updateFromUsb(terminal: Terminal, ports: UsbPorts): Promise<boolean> {
  const chosen = await chosenUpdate(terminal, ports)
  if (chosen === undefined) return false
  const { running } = await ports.updates.get()
  if (chosen.isGood) {
    const { version, isOlder } = chosen.update
    if (!(await confirm(terminal, version, running, isOlder))) {
      terminal.write('Nothing was changed.\n')
      return false
    }
  }
  terminal.write('Copying and verifying …\n')
  const { staged } = await ports.updates.send(chosen, showTenths(terminal))
  terminal.write(PULL)
  // The file may have changed since it was listed: what was received counts.
  const expected = chosen.isGood ? chosen.update.version : undefined
  if (staged === null || staged.version !== expected) {
    await ports.updates.discard()
    terminal.write('The file changed while it was being read. Nothing was installed.\n')
    return false
  }
  if (staged.obstacle !== undefined) {
    await ports.updates.discard()
    terminal.write(`${printable(staged.obstacle)} Nothing was installed.\n`)
    return false
  }
  terminal.write('Installing …\n')
  const { id } = await ports.updates.install(staged.isOlder)
  await ports.done(id, showTenths(terminal))
  terminal.write(`Version ${staged.version} is installed. It takes effect at the next restart.\n`)
  return true
}
