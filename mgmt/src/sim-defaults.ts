import { existsSync } from 'node:fs'
import { join, resolve } from 'node:path'
import type { z } from 'zod'
import type { Config } from './config.ts'

interface SimOptions {
  seed?: string | undefined
  state?: string | undefined
  port?: string | undefined
  ui?: string | undefined
}

/** Ports between members: several simulated hosts share this machine, each with an HTTPS port of its own. */
const clusterPorts = (port: number) => ({
  api: port + 1_000,
  store: port + 2_000,
  storePeers: port + 3_000,
  gossip: port + 4_000,
})

/** Settings of `serve --sim`: files below `build/dev`, only on the loopback, no redirect port. */
export function simDefaults({ seed, state, port, ui }: SimOptions): z.input<typeof Config> {
  const directory = resolve(state ?? 'build/dev')
  const uiDir = resolve(ui ?? 'build/ui')
  const demo = process.env.DEMO === '1'
  return {
    mode: 'sim',
    listen: { address: '127.0.0.1', port: Number(port ?? 9443), redirectPort: null },
    stateDir: join(directory, 'state'),
    runDir: join(directory, 'run'),
    poolDir: join(directory, 'pool'),
    uiDir: existsSync(uiDir) ? uiDir : null,
    updateKeyFile: resolve('keys/update.pub'),
    logLevel: 'warn',
    allowedOrigins: ['http://127.0.0.1:5173', 'http://localhost:5173'],
    validateResponses: true,
    cluster: {
      ports: clusterPorts(Number(port ?? 9443)),
      // On the loopback interface only.
      discovery: process.env.DISCOVERY === '1',
      ...(process.env.CLUSTER_TOOLS === undefined ? {} : { tools: process.env.CLUSTER_TOOLS }),
    },
    sim: {
      seed: Number(seed ?? (demo ? 0 : 40)),
      demo,
      ...(process.env.HOSTS === undefined ? {} : { hosts: process.env.HOSTS.split(',') }),
      chaos: Number(process.env.CHAOS ?? 0),
      live: process.env.LIVE === '1',
      emulated: process.env.EMULATED === '1',
    },
  }
}
