import { randomBytes, scryptSync } from 'node:crypto'
import { createDirectory } from '../../backups/engine/backends/directory.ts'
import { backendAt } from '../../backups/engine/backends/location.ts'
import type { Repository, RepositoryLocation } from '../../backups/engine/engine.driver.ts'
import { failureOf } from '../../backups/engine/failure.rules.ts'
import { seal, sha256 } from '../../backups/engine/repository/crypto.ts'
import { OpenRepository } from '../../backups/engine/repository/repository.ts'

export const PASSPHRASE = ' correct hörse $battery '
const traffic = { signal: new AbortController().signal, pace: async () => {} }

export const backendOf = (location: RepositoryLocation) => backendAt(location, traffic)

export const opened = async ({ location, passphrase }: Repository) =>
  await OpenRepository.open(await backendOf(location), passphrase)

/** An empty repository with a weak key derivation. That of `restic init` costs half a second whenever restic starts. */
export async function cheapRepository(location: RepositoryLocation, version = 2): Promise<Repository> {
  if (location.type === 'directory') await createDirectory(location.path)
  const backend = await backendOf(location)
  const [key, salt, cost] = [randomBytes(64), randomBytes(64), { N: 128, r: 1, p: 1 }]
  const sealed = (by: Buffer, value: object) => Buffer.concat(seal(by, Buffer.from(JSON.stringify(value))))
  const [encrypt, k, r] = [key.toString('base64', 0, 32), key.toString('base64', 32, 48), key.toString('base64', 48)]
  const data = sealed(scryptSync(PASSPHRASE, salt, 64, cost), { encrypt, mac: { k, r } }).toString('base64')
  const keyFile = [Buffer.from(JSON.stringify({ kdf: 'scrypt', ...cost, salt: salt.toString('base64'), data }))]
  const config = [sealed(key, { version, id: randomBytes(32).toString('hex'), chunker_polynomial: '25b468838dcb75' })]
  await backend.put(`keys/${sha256(keyFile)}`, keyFile, sha256(keyFile))
  await backend.put('config', config, sha256(config))
  return { location, passphrase: PASSPHRASE }
}

/** The kind of failure with which a call rejects, or any other error. */
export const failed = (call: Promise<unknown>): Promise<unknown> =>
  call.then(
    () => 'it succeeded',
    error => failureOf(error) ?? error,
  )
