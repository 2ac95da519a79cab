class ModuleDocFragment:
    DOCUMENTATION = """
options:
  api_url: {description: The address of any host; by default C(LQX_URL)., type: str, required: true}
  api_token: {description: An API token; by default C(LQX_TOKEN)., type: str}
  api_ca_file: {description: A file with the certificate of the host or its CA; by default C(LQX_CA_FILE)., type: path}
  api_fingerprint: {description: The SHA-256 fingerprint of its certificate; by default C(LQX_FINGERPRINT)., type: str}
  api_user: {description: The user whose password is C(api_password)., type: str, default: admin}
  api_password: {description: Log in with this password instead of using a token., type: str}
  api_timeout: {description: Seconds to wait for tasks., type: int, default: 3600}
"""
