# Copyright (c) 2026, the baremetal.proxmox authors
# GNU General Public License v3.0+ (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The session with a Redfish service, through the library sushy, and its errors in words."""

from __future__ import annotations

import contextlib
import inspect
import logging
import re
from collections.abc import Iterator
from typing import Any

from ..core import variables
from ..core.errors import InputError, NotInstalled, ProxmoxError
from .answers import is_about_license
from .client import NoAnswer
from .options import BmcOptions

# The errors of urllib3, of which sushy only keeps the text
_NOT_CONNECTED = re.compile(r"NewConnectionError|ConnectTimeoutError|NameResolutionError")


def _advise_ipmi() -> str:
    return f"Without Redfish, use IPMI: set {variables.name('protocol')}: ipmi."


class Service:
    """C(last_answer) is the latest HTTP response: sushy's actions do not return theirs."""

    def __init__(self, name: str, options: BmcOptions) -> None:
        try:
            import sushy
        except ImportError as error:
            hint = "Install the Python package sushy on the controller."
            raise NotInstalled(f"Python on this machine cannot talk to a BMC: {error}.", hint=hint) from error
        if "connect_timeout" not in inspect.signature(sushy.Sushy).parameters:
            raise NotInstalled("The Python package sushy is too old.", hint="Install 5.11 or later on the controller.")
        # What it logs would be printed
        logging.getLogger("sushy").addHandler(logging.NullHandler())
        self.name = name
        self.sushy = sushy
        self.errors = sushy.exceptions
        # ValueError: an answer that is not JSON
        self.unreadable = (sushy.exceptions.SushyError, ValueError)
        self.last_answer: Any = None
        self.has_connected = False
        self.root: Any = None
        self._url = f"https://{options.address}"
        self._login = sushy.auth.SessionOrBasicAuth(username=options.username, password=options.password)
        self.http = sushy.connector.Connector(
            self._url,
            verify=(options.ca_path or True) if options.validate_certs else False,
            response_callback=self._remember,
            connect_timeout=10,
            server_side_retries=3,
            server_side_retries_delay=3,
        )

    def _remember(self, response: Any) -> None:
        self.last_answer = response
        self.has_connected = True

    def log_in(self) -> list[Any]:
        """Return the systems."""
        from requests import JSONDecodeError

        with self.in_words():
            try:
                self.root = self.sushy.Sushy(self._url, auth=self._login, connector=self.http)
                systems = list(self.root.get_system_collection().get_members())
            except (self.errors.ResourceNotFoundError, self.errors.MissingAttributeError, JSONDecodeError) as error:
                raise ProxmoxError(
                    f"{self.name} has no usable Redfish service: {error}", hint=_advise_ipmi()
                ) from error
        if not systems:
            raise ProxmoxError(f"{self.name} lists no machine.", hint=_advise_ipmi())
        return systems

    def log_out(self) -> None:
        with contextlib.suppress(*self.unreadable):
            self._login.close()

    def managers(self, system: Any) -> list[Any]:
        with contextlib.suppress(self.errors.MissingAttributeError):
            return list(system.managers)
        # Without a link from the system, a manager might be that of a neighbor
        if len(self.root.get_system_collection().members_identities) == 1:
            with contextlib.suppress(self.errors.MissingAttributeError):
                return list(self.root.get_manager_collection().get_members())
        return []

    @contextlib.contextmanager
    def in_words(self) -> Iterator[None]:
        from requests import JSONDecodeError

        try:
            yield
        except self.errors.ConnectionError as error:
            if not _NOT_CONNECTED.search(str(error)):
                # such as a failed TLS handshake, or a connection that is dropped
                self.has_connected = True
            if "CERTIFICATE_VERIFY_FAILED" in str(error):
                hint = "Set the CA of the BMC, or turn off the validation of its certificate."
                raise ProxmoxError(f"{self.name} has a certificate that is not trusted.", hint=hint) from error
            hint = f"Check its address, its network cable, and whether Redfish is enabled. {_advise_ipmi()}"
            raise NoAnswer(f"{self.name} does not answer.", hint=hint) from error
        except UnicodeEncodeError:
            raise InputError(
                f"{self.name}: its login takes only Latin-1 characters in username and password."
            ) from None
        except JSONDecodeError as error:
            raise ProxmoxError(f"{self.name} has sent an answer that is not JSON.") from error
        except self.errors.SushyError as error:
            if is_about_license(error):
                raise ProxmoxError(f"{self.name} lacks a license: {error}", hint=_advise_ipmi()) from error
            if isinstance(error, self.errors.AccessError):
                raise ProxmoxError(
                    f"{self.name} refuses the login or the operation ({error.status_code}).",
                    hint=f"Check user name and password, and the permissions of the account. {_advise_ipmi()}",
                ) from error
            raise ProxmoxError(f"{self.name}: {error}") from error
