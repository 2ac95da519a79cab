import { spawnSync } from 'node:child_process'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { ROOT } from './paths.ts'

/** The ESP is a directory, and the boot loader's choice for the next boot a file. */
const FAKE_ESP = `
md=
mount_esp() { esp=esp; }
durable() { :; }
sync() { :; }
variable() { cat one-shot; }
bootctl() { printf %s "$4" >one-shot; }
`
const KERNEL = 'EFI/Linux/limiquantix_1.efi'
let dir: string

function write(path: string, text = path): void {
  mkdirSync(dirname(join(dir, path)), { recursive: true })
  writeFileSync(join(dir, path), text)
}
const run = (...args: string[]) => spawnSync('sh', ['script', ...args], { cwd: dir, encoding: 'utf8' })
const onEsp = () => globSync('**/*.{efi,conf}', { cwd: join(dir, 'esp') }).sort()
const oneShot = () => readFileSync(join(dir, 'one-shot'), 'utf8')

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'lqx-arguments-'))
  const script = readFileSync(join(ROOT, 'rootfs-overlay/usr/lib/limiquantix/kernel-arguments'), 'utf8')
  write('script', script.replace(/\/usr\/lib\/|\/run\//g, './'))
  write('limiquantix/esp', FAKE_ESP)
  write('os-release', 'IMAGE_VERSION=1')
  write('one-shot', '')
  write(`esp/${KERNEL}`)
  write('esp/loader/addons/foreign.efi')
  for (const name of ['kept', 'old', 'new']) write(`limiquantix/addons/arg-${name}.efi`)
})
afterEach(() => rmSync(dir, { recursive: true }))

it('gives only the trial the new arguments, and only the regular kernel the old ones', () => {
  expect(run('try', 'arg-kept.efi arg-old.efi', 'arg-kept.efi arg-new.efi').status).toBe(0)
  expect(oneShot()).toBe('trial.conf')
  expect(onEsp()).toEqual([
    KERNEL,
    `${KERNEL}.extra.d/arg-old.efi`,
    'EFI/trial/trial.efi',
    'EFI/trial/trial.efi.extra.d/arg-new.efi',
    'loader/addons/arg-kept.efi',
    'loader/addons/foreign.efi',
    'loader/entries/trial.conf',
  ])
  expect(run('set', 'arg-old.efi').status).toBe(0)
  expect(oneShot()).toBe('')
  expect(onEsp()).toEqual([KERNEL, 'loader/addons/arg-old.efi', 'loader/addons/foreign.efi'])
})

it('leaves the next boot to a version that waits for it, but not to one that has failed', () => {
  write('esp/EFI/Linux/limiquantix_2+0-3.efi')
  expect(run('try', '', 'arg-new.efi').status).toBe(0)
  write('esp/EFI/Linux/limiquantix_0+1.efi')
  write('one-shot', 'limiquantix_0.efi')
  expect(run('try', '', 'arg-new.efi')).toMatchObject({ status: 3, stderr: expect.stringContaining('not finished') })
  expect(run('set', '').status).toBe(0)
  expect(oneShot()).toBe('limiquantix_0.efi')
})
