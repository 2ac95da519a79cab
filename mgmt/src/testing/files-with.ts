import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** The databases of a host with their logs, below its state directory. */
export const SQLITE_FILES = ['*.db{,-wal}', 'cluster/*.db{,-wal}']
export const ETCD_FILES = ['etcd/**/db', 'etcd/**/*.wal']

export const filesWith = (text: string, directory: string, patterns: string[]): string[] =>
  globSync(patterns, { cwd: directory }).filter(path => readFileSync(join(directory, path)).includes(text))
