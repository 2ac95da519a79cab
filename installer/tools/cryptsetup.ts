import { freeSlot, parseLuks } from '../../mgmt/src/system/disks/luks.parse.ts'
import { exec } from '../../mgmt/src/system/exec.ts'
import { secretOf } from '../secret.ts'
import { type Keys, withKeyFile } from './keys.ts'

/** Deriving a key from a passphrase takes seconds by design, and much longer on an emulated CPU. */
const DEADLINE_MS = 300_000
/** Not the name of the volume in the installed system, because udev's rules act on that one. */
const NAME = 'install-volume'

/** Unlocks an encrypted volume, runs `use` with the device in it, and locks it again. */
export async function opened<T>(device: string, keys: Keys, use: (inner: string) => Promise<T>): Promise<T> {
  const { opens } = keys
  if (opens === undefined) throw new Error(`there is no key for ${device}`)
  if (opens === 'tpm') {
    const options = 'luks,tpm2-device=auto,token-timeout=10s,headless=true'
    await exec('systemd-cryptsetup', ['attach', NAME, device, '-', options], { timeoutMs: DEADLINE_MS })
  } else {
    // Otherwise a TPM that unlocks the volume is tried first, and any passphrase seems correct.
    const how = ['--type', 'luks2', '--disable-external-tokens']
    await withKeyFile(opens, path =>
      exec('cryptsetup', ['open', ...how, '--key-file', path, '--', device, NAME], { timeoutMs: DEADLINE_MS }),
    )
  }
  try {
    return await use(`/dev/mapper/${NAME}`)
  } finally {
    await exec('cryptsetup', ['close', NAME])
  }
}

/** Adds the recovery key of another volume to this one, so that one key unlocks both. */
export async function addRecoveryKey(device: string, openedBy: string, key: string): Promise<void> {
  const { stdout } = await exec('cryptsetup', ['luksDump', '--dump-json-metadata', '--', device])
  const slot = String(freeSlot(parseLuks(stdout)))
  // As systemd-cryptenroll does: the key has 256 random bits, so a work factor does not improve it.
  const cheap = ['--pbkdf', 'pbkdf2', '--pbkdf-force-iterations', '1000']
  const how = ['--batch-mode', '--key-file', openedBy, '--new-key-slot', slot, ...cheap]
  await withKeyFile(secretOf(key), path =>
    exec('cryptsetup', ['luksAddKey', ...how, '--', device, path], { timeoutMs: DEADLINE_MS }),
  )
  const token = JSON.stringify({ type: 'systemd-recovery', keyslots: [slot] })
  await exec('cryptsetup', ['token', 'import', '--json-file', '-', '--', device], { input: token })
}

/** keyboard-apply on the host also reads it from there. */
const LAYOUT_TOKEN = '31'

/** Stores the keyboard layout in the header, where the initrd reads it before it asks for the passphrase. */
export async function storeLayout(device: string, layout: string): Promise<void> {
  const token = JSON.stringify({ type: 'limiquantix-keyboard', keyslots: [], layout })
  const how = ['--token-id', LAYOUT_TOKEN, '--token-replace', '--json-file', '-']
  await exec('cryptsetup', ['token', 'import', ...how, '--', device], { input: token })
}

/** Whether this key unlocks it: tested before anything is written. */
export async function checkOpens(device: string, keys: Keys): Promise<void> {
  try {
    await opened(device, keys, async () => {})
  } catch (error) {
    if (keys.opens !== 'tpm') throw error
    const reason = error instanceof Error ? error.message : String(error)
    const remedy = 'If the TPM refuses, choose the passphrase instead, and enter the recovery key.'
    throw new Error(`${reason}\n${remedy}`, { cause: error })
  }
}
