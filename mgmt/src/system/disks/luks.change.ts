import { ExecError, exec } from '../exec.ts'
import { runOutside } from '../systemd/run-outside.ts'

/**
 * Creates, unlocks and changes LUKS2 devices. Secrets reach cryptsetup through standard input only, one per line:
 * systemd logs the arguments of a unit, and every process can read them.
 */

/** For the device mapper, and to keep keys out of swap space. */
const CAPABILITIES = ['CAP_SYS_ADMIN', 'CAP_IPC_LOCK', 'CAP_DAC_OVERRIDE']
/** Key derivation is slow by design, and much slower on an emulated CPU. */
const TIMEOUT_MS = 180_000
/** Exit code of cryptsetup for a secret that unlocks no slot. */
const WRONG_SECRET = 2

/** At most 128 MiB, where cryptsetup would take 1 GiB: a pool is unlocked while VMs have most of the memory. */
const FOR_PASSPHRASE = ['--pbkdf=argon2id', '--pbkdf-memory=131072', '--iter-time=2000']
/** A random key cannot be guessed, however fast the attempts are. */
const FOR_RANDOM_KEY = ['--pbkdf=pbkdf2', '--pbkdf-force-iterations=1000']

async function cryptsetup(args: readonly string[], ...secrets: string[]): Promise<string> {
  const input = secrets.map(secret => `${secret}\n`).join('')
  const options = { capabilities: CAPABILITIES, timeoutMs: TIMEOUT_MS, input }
  return (await runOutside('cryptsetup', ['--batch-mode', ...args], options)).stdout
}

function unlessWrong(error: unknown): undefined {
  if (error instanceof ExecError && error.exitCode === WRONG_SECRET) return undefined
  throw error
}

export interface LuksFormat {
  uuid: string
  label: string
  /** The sector size of the disk. cryptsetup may choose a larger one, and LVM does not mix sizes in a group. */
  sectorBytes: number
  /** The secret is a random key, not a passphrase. */
  isRandom?: boolean
}

export async function format(device: string, { uuid, label, sectorBytes, isRandom }: LuksFormat, secret: string) {
  const header = ['--type=luks2', `--uuid=${uuid}`, `--label=${label}`, `--sector-size=${sectorBytes}`]
  await cryptsetup(['luksFormat', ...header, ...(isRandom ? FOR_RANDOM_KEY : FOR_PASSPHRASE), '--', device], secret)
}

/** The work queues of dm-crypt sort requests for a rotating disk, and only delay them on flash. */
async function queuesFor(device: string): Promise<string[]> {
  const { stdout } = await exec('lsblk', ['--nodeps', '--noheadings', '--output=ROTA', '--', device])
  return stdout.trim() === '0' ? ['--perf-no_read_workqueue', '--perf-no_write_workqueue'] : []
}

/** Creates /dev/mapper/`name`; false for a wrong secret. With `slot`, no other one is tried. */
export async function unlock(device: string, name: string, secret: string, slot?: number): Promise<boolean> {
  // With its key in the kernel's keyring, it could not be enlarged without the passphrase.
  const how = ['--allow-discards', '--disable-keyring', ...(slot === undefined ? [] : [`--key-slot=${slot}`])]
  const open = ['open', ...how, ...(await queuesFor(device)), '--', device, name]
  return (await cryptsetup(open, secret).catch(unlessWrong)) !== undefined
}

/** Fails while the device is in use. */
export const lock = async (name: string): Promise<void> => void (await cryptsetup(['close', '--', name]))

/** Locks it as soon as nothing uses it. */
export const lockLater = async (name: string): Promise<void> =>
  void (await cryptsetup(['close', '--deferred', '--', name]))

/** Enlarges an unlocked device to the size of its disk, even while it is in use. */
export const resize = async (name: string): Promise<void> => void (await cryptsetup(['resize', '--', name]))

/** The slot that a secret unlocks; undefined for a wrong one. */
export async function slotOf(device: string, secret: string): Promise<number | undefined> {
  const said = await cryptsetup(['open', '--test-passphrase', '--verbose', '--', device], secret).catch(unlessWrong)
  if (said === undefined) return undefined
  const [, slot] = /Key slot (\d+) unlocked/.exec(said) ?? []
  if (slot === undefined) throw new Error(`cryptsetup does not name the key slot of ${device}`)
  return Number(slot)
}

export interface NewKey {
  secret: string
  slot: number
  isRandom: boolean
}

export async function addKey(device: string, passphrase: string, { secret, slot, isRandom }: NewKey): Promise<void> {
  const how = [`--new-key-slot=${slot}`, ...(isRandom ? FOR_RANDOM_KEY : FOR_PASSPHRASE)]
  await cryptsetup(['luksAddKey', ...how, '--', device], passphrase, secret)
}

export const removeKey = async (device: string, slot: number): Promise<void> =>
  void (await cryptsetup(['luksKillSlot', '--', device, String(slot)]))

/** Fails when the file exists. */
export const saveHeader = async (device: string, file: string): Promise<void> =>
  void (await cryptsetup(['luksHeaderBackup', `--header-backup-file=${file}`, '--', device]))

/** Overwrites all keys: nothing on the device can be decrypted again. */
export const eraseKeys = async (device: string): Promise<void> => void (await cryptsetup(['erase', '--', device]))
