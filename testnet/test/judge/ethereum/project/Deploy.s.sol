// SPDX-License-Identifier: GPL-3.0-or-later
pragma solidity ^0.8.24;

interface Vm {
    function startBroadcast() external;
    function stopBroadcast() external;
}

contract Verifier {
    event Verified(uint256 count);

    uint256 public count;

    /// e(P, Q) * e(-P, Q) = 1, for the generators P and Q of BN254.
    function verify() external {
        uint256 p = 0x30644e72e131a029b85045b68181585d97816a916871ca8d3c208c16d87cfd47;
        bytes memory q = abi.encode(
            0x198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2,
            0x1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed,
            0x090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b,
            0x12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa
        );
        bytes memory pairs = bytes.concat(abi.encode(1, 2), q, abi.encode(1, p - 2), q);
        (bool ok, bytes memory answer) = address(8).staticcall(pairs);
        require(ok && abi.decode(answer, (bool)), "the pairing does not hold");
        emit Verified(++count);
    }
}

/// Pays out with the stipend of 2,300 gas.
contract Payer {
    function pay(address payable to) external payable {
        to.transfer(msg.value);
    }
}

/// Reads its storage when it is paid, as a proxy does.
contract Payee {
    bool private isClosed;

    receive() external payable {
        require(!isClosed);
    }
}

contract Deploy {
    Vm private constant VM = Vm(address(uint160(uint256(keccak256("hevm cheat code")))));

    function run() external {
        VM.startBroadcast();
        Verifier verifier = new Verifier{salt: bytes32(uint256(1))}();
        verifier.verify();
        Payer payer = new Payer();
        payer.pay{value: 1 ether}(payable(new Payee()));
        VM.stopBroadcast();
    }
}
