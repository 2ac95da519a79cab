import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { start } from '../exec.ts'
import { makeDirectory, removeTree } from '../files/files.ts'
import { type AgentRunner, agentCommands, agentConfig, endpointOf } from './serf.ts'

/**
 * The agent as a child process, where there is no systemd: in development and in tests. Several share this machine,
 * each with a port of its own for gossip. It accepts commands on the same port of another loopback address.
 */
export function processAgent(program: string, directory: string, listen: string): AgentRunner {
  let running: { config: string; ending: AbortController; ended: Promise<void> } | undefined
  const control = (port: number) => endpointOf('127.0.0.2', port)
  const stop = async () => {
    running?.ending.abort()
    await running?.ended
  }
  return {
    async start(settings) {
      const config = agentConfig(settings, { listen, control: control(settings.ports.gossip), leaves: false })
      if (running?.config === config) return
      await stop()
      const file = join(directory, 'config.json')
      await makeDirectory(directory, 0o700)
      await writeFile(file, config, { mode: 0o600 })
      const ending = new AbortController()
      // The program is killed with this process, however that ends.
      const args = ['--pdeathsig', 'KILL', program, 'agent', `-config-file=${file}`]
      // As in the unit.
      const child = start('setpriv', args, { signal: ending.signal, env: { GOMAXPROCS: '1' } })
      child.stdout.resume()
      child.stderr.resume()
      const ended = new Promise<void>(resolve => {
        const end = () => {
          running = undefined
          resolve()
        }
        child.on('close', end).on('error', end)
      })
      running = { config, ending, ended }
    },
    async stop() {
      await stop()
      await removeTree(directory)
    },
    end: stop,
    commands: ({ key, ports }) => agentCommands(program, control(ports.gossip), key),
  }
}
