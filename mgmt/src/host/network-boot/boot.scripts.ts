import { bootScript } from '../../../../pxe/script.ts'

/**
 * iPXE scripts. `base` is the server's URL without a trailing slash. Pure. They end with `exit 1`, because firmware
 * only continues with its next boot entry after a failure, and shows its menu after a success.
 */

export const WAIT_SECONDS = 10
/** Five minutes. */
export const WAIT_ATTEMPTS = 30

/** Settings of iPXE that identify a machine. */
const ASKED = [
  `mac=\${mac:hexhyp}`,
  `uuid=\${uuid}`,
  ...['serial', 'manufacturer', 'product', 'asset'].map(name => `${name}=\${${name}:uristring}`),
].join('&')

/** The first script, the same for every machine: requests the next one with the machine's identity. */
export const identifyScript = (base: string): string => `#!ipxe
chain --replace ${base}/boot.ipxe?${ASKED} ||
echo The host at ${base} did not respond.
exit 1
`

/** Continues with the next entry of the firmware's boot order. */
export const diskScript = (why: string): string => `#!ipxe
echo LimiQuantix: ${why}
exit 1
`

/** Polls while the administrator assigns an answer file. */
export const waitScript = (base: string, mac: string, attempt: number): string => `#!ipxe
echo
echo LimiQuantix: this machine, ${mac}, is waiting for its answer file.
echo Assign it in the web UI: Hosts, Network boot.
prompt --key 0x1b --timeout ${WAIT_SECONDS * 1000} Press Esc to boot from the disk. && exit 1 ||
chain --replace ${base}/boot.ipxe?${ASKED}&try=${attempt + 1} ||
exit 1
`

/** Starts the installer, unattended when there is an answer file. */
export const installScript = (system: { version: string; commandLine: string }, answers: string | undefined): string =>
  bootScript({ ...system, before: answers === undefined ? [] : [`set answers ${answers}`] })
