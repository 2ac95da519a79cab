import type { EncryptionDriver, LuksDisk } from './encryption.driver.ts'
import { wrongPassphrase } from './encryption.rules.ts'

/** The keys in the headers of a pool's disks. Each disk has the same passphrase, and the same key of the host. */

/** The last slot of LUKS2 has the key of the host; the others have passphrases. */
export const HOST_SLOT = 31

/** Throws `verification_failed`. An interrupted change may have left a previous passphrase on some disks only. */
export async function verify(driver: EncryptionDriver, disks: readonly LuksDisk[], passphrase: string): Promise<void> {
  for (const disk of disks) if ((await driver.slotOf(disk, passphrase)) === undefined) throw wrongPassphrase()
}

/**
 * The new passphrase is added to every disk before the old one is removed from any, so one of them always unlocks all
 * disks.
 */
export async function replacePassphrase(
  driver: EncryptionDriver,
  disks: readonly LuksDisk[],
  passphrase: string,
  secret: string,
): Promise<void> {
  const obsolete = new Map<LuksDisk, number[]>()
  for (const disk of disks) {
    const taken = await driver.slots(disk)
    let slot = 0
    while (taken.includes(slot)) slot++
    await driver.addKey(disk, passphrase, { secret, slot, isRandom: false })
    obsolete.set(
      disk,
      taken.filter(each => each !== HOST_SLOT),
    )
  }
  for (const [disk, slots] of obsolete) for (const slot of slots) await driver.removeKey(disk, slot)
}

/** Replaces the key of the host, which may be that of an earlier installation; without `key`, it is only removed. */
export async function replaceHostKey(
  driver: EncryptionDriver,
  disks: readonly LuksDisk[],
  passphrase: string,
  key: string | undefined,
): Promise<void> {
  for (const disk of disks) {
    if ((await driver.slots(disk)).includes(HOST_SLOT)) await driver.removeKey(disk, HOST_SLOT)
    if (key !== undefined) await driver.addKey(disk, passphrase, { secret: key, slot: HOST_SLOT, isRandom: true })
  }
}
