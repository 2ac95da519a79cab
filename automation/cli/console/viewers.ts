import { posix, win32 } from 'node:path'
import { printable } from '../format.ts'

export const LOOPBACK = '127.0.0.1'
/** On macOS, this opens `vnc://` URLs in Screen Sharing. */
const MACOS_OPEN = '/usr/bin/open'
const PROGRAMS = ['remote-viewer', 'xtigervncviewer', 'vncviewer']

export interface Computer {
  platform: NodeJS.Platform
  env: NodeJS.ProcessEnv
  /** The names in a directory; none if it does not exist. */
  list(directory: string): string[]
}

/** The path of the best VNC client that is installed. */
export function findViewer({ platform, env, list }: Computer): string | undefined {
  const { join, delimiter, isAbsolute } = platform === 'win32' ? win32 : posix
  const { PATH = '', ProgramFiles } = env
  // The installers for Windows do not change PATH, and that of virt-viewer puts its version into the folder's name.
  const installed = ProgramFiles
    ? list(ProgramFiles)
        .filter(name => /^(VirtViewer|TigerVNC)/.test(name))
        .flatMap(name => [join(ProgramFiles, name), join(ProgramFiles, name, 'bin')])
    : []
  const directories = [...PATH.split(delimiter).filter(isAbsolute), ...installed]
  for (const file of PROGRAMS.map(name => (platform === 'win32' ? `${name}.exe` : name))) {
    const directory = directories.find(each => list(each).includes(file))
    if (directory) return join(directory, file)
  }
  return platform === 'darwin' ? MACOS_OPEN : undefined
}

export interface Endpoint {
  port: number
  password: string
}

/** How a client is told where to connect. The password is never an argument, which other users could read. */
export function invocationOf(program: string, { port, password }: Endpoint, connectionFile: string) {
  const name = win32.basename(program)
  if (/remote-viewer|virt-viewer/i.test(name)) return { args: [connectionFile], env: {}, mayAsk: false }
  // Of the programs with this name, only TigerVNC reads the variable.
  if (/vncviewer|tvnviewer|tigervnc/i.test(name))
    return { args: [`${LOOPBACK}::${port}`], env: { VNC_PASSWORD: password }, mayAsk: !/tiger/i.test(program) }
  return { args: [`vnc://${LOOPBACK}:${port}`], env: {}, mayAsk: true }
}

export const connectionFileOf = (title: string, { port, password }: Endpoint) => `[virt-viewer]
type=vnc
host=${LOOPBACK}
port=${port}
password=${password}
title=${printable(title)}
delete-this-file=1
`
