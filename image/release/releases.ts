/** The record of what has been released. It is on `main`, because a clone may have neither tags nor keys. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { z } from 'zod'
import { ROOT } from '../paths.ts'

export const RELEASES_FILE = join(ROOT, 'image/release/releases.json')

/** SHA-256 of each public key, and of the certificate for Secure Boot. */
const Fingerprints = z.strictObject({
  update: z.string(),
  spare: z.string(),
  secureBoot: z.string(),
  withdrawn: z.array(z.string()),
})
export type Fingerprints = z.infer<typeof Fingerprints>

const Released = z.strictObject({
  version: z.string(),
  commit: z.string(),
  /** The highest feature level that it supports. */
  level: z.int(),
  /** The releases up to version 0.2.0 were source code, which each user built with keys of their own. */
  keys: Fingerprints.optional(),
})
export type Released = z.infer<typeof Released>

/** Oldest first. */
export const readReleases = () => z.tuple([Released], Released).parse(JSON.parse(readFileSync(RELEASES_FILE, 'utf8')))

export const lastRelease = (): Released => readReleases().reduce((_, later) => later)

export const recordRelease = (release: Released): void =>
  writeFileSync(RELEASES_FILE, `${JSON.stringify([...readReleases(), release], undefined, 2)}\n`)
