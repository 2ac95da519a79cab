import { execFileSync, spawn } from 'node:child_process'
import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { inRepo } from '../../lib/paths.ts'
import type { Container } from './container.ts'

/** Downloads strace unless it is cached, and returns its directory. */
export const fetchStrace = () =>
  execFileSync(inRepo('scripts/unpack-package.sh'), ['strace'], { encoding: 'utf8' }).trim()

/** The disks of containers are in memory, so the system call is delayed instead. */
export function delaySyncsOfEtcd({ name }: Container): Disposable {
  const groups = globSync(`/sys/fs/cgroup/${name}/**/limiquantix-etcd.service/cgroup.procs`)
  const pid = groups.map(file => readFileSync(file, 'utf8').trim()).join('')
  const root = fetchStrace()
  const delay = ['--trace=fdatasync', '--inject=fdatasync:delay_enter=300ms']
  const strace = spawn(join(root, 'usr/bin/strace'), ['-fqq', '--output=/dev/null', ...delay, `--attach=${pid}`], {
    env: { LD_LIBRARY_PATH: join(root, 'usr/lib/x86_64-linux-gnu') },
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  return { [Symbol.dispose]: () => void strace.kill() }
}
