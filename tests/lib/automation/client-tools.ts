import { quote } from '../../../automation/commands/snippets.ts'
import { unpacked } from '../../../mgmt/src/testing/debian-tools.ts'

/** VNC clients, Xvfb and Nagios from Debian; Packer and talosctl from conda-forge. */
export const fetchClientTools = async () => ({
  debian: await unpacked('client-tools.sh'),
  conda: await unpacked('provisioning-tools.sh'),
})

/** A command for which the packages in `$DEBIAN_TOOLS` appear installed. They look for their files below /usr. */
export const asInstalled = (command: string) =>
  `exec unshare --mount sh -ec ${quote(`mount -t overlay tools -o "lowerdir=/usr:$DEBIAN_TOOLS/usr" /usr; exec ${command}`)}`
